/** An example is a value for a person to edit, so it fills in optional fields too, and has plausible times and IDs. */
import { type Json, stringifyJson } from '../json.ts'
import { SchemaTooComplexError, StepBudget } from '../schema-limits.ts'
import { SerdeError } from '../serde-error.ts'

const EXAMPLE_LENGTH_MAX = 65_536
export const EXAMPLE_TEXT = 'text'
export const EXAMPLE_UUID = '123e4567-e89b-42d3-a456-426614174000'
const STEPS_MAX = 100_000

export interface ExampleOptions {
  readonly nowMs: number
  /** From this depth on, only what the schema requires is filled in. */
  readonly optionalDepthMax: number
  readonly budget: StepBudget
}

/** Returns the fullest example that `encode` accepts, or undefined if there is none within the limits. */
export function findExample(
  build: (options: ExampleOptions) => Json | undefined,
  encode: (json: string) => unknown,
  nowMs: number,
): string | undefined {
  for (const optionalDepthMax of [8, 2, 0]) {
    try {
      const value = build({ nowMs, optionalDepthMax, budget: new StepBudget(STEPS_MAX) })
      const text = value === undefined ? undefined : stringifyJson(value)
      if (text === undefined || text.length > EXAMPLE_LENGTH_MAX) continue
      encode(text)
      return text
    } catch (error) {
      if (!(error instanceof SchemaTooComplexError || error instanceof SerdeError)) throw error
    }
  }
  return undefined
}
