import type { Prng } from '@samsa/testkit'

export type Files = ReadonlyMap<string, Uint8Array>
/** A file's path and its new content; undefined deletes the file. */
export type Change = readonly [path: string, bytes: Uint8Array | undefined]

export interface DamageInput {
  /** The paths of one kind in one directory, in order. The paths of an inner list are damaged together. */
  readonly units: readonly (readonly string[])[]
  readonly files: Files
  /** The files of the same kind and directory in an earlier backup. */
  readonly backup: Files
  readonly random: Prng
}

/** One column of the sweep. It does not apply to files for which it changes nothing. */
export interface Damage {
  readonly name: string
  /** Whether it applies only to the kinds that list it. */
  readonly isOptional?: boolean
  changes(input: DamageInput): readonly Change[]
}

type Choice = (units: DamageInput['units']) => readonly string[]
type Edit = (bytes: Uint8Array, random: Prng) => Uint8Array | undefined

const choices = {
  first: (units) => (units.length > 1 ? units[0]! : []),
  middle: (units) => (units.length > 2 ? units[units.length >> 1]! : []),
  last: (units) => units.at(-1)!,
  all: (units) => (units.length > 1 ? units.flat() : []),
} satisfies Record<string, Choice>

/** Lists an edit for every choice of files. Those that `usual` lacks are optional. */
function each(verb: string, edit: Edit, ...usual: (keyof typeof choices)[]): Damage[] {
  return (['first', 'middle', 'last', 'all'] as const).map((choice) => ({
    name: `${verb} ${choice}`,
    isOptional: !usual.includes(choice),
    changes: ({ units, files, random }) =>
      choices[choice](units).map((path) => [path, edit(files.get(path)!, random)]),
  }))
}

function flipBit(bytes: Uint8Array, random: Prng): Uint8Array {
  const flipped = Uint8Array.from(bytes)
  if (bytes.length > 0) flipped[random.integer(bytes.length)]! ^= 1 << random.integer(8)
  return flipped
}

export const damages: readonly Damage[] = [
  ...each('delete', () => undefined, 'first', 'middle', 'last', 'all'),
  ...each('empty', () => new Uint8Array(0), 'middle', 'last', 'all'),
  ...each('halve', (bytes) => bytes.slice(0, bytes.length >> 1), 'middle', 'last'),
  ...each('flip', flipBit, 'first', 'middle', 'last'),
  // The backup is copied over the files, so newer files stay.
  { name: 'older copy', changes: ({ backup }) => [...backup] },
  {
    // The backup replaces the files.
    name: 'restore',
    changes({ units, backup }) {
      const newer = units.flat().filter((path) => !backup.has(path))
      return newer.length === 0
        ? []
        : [...newer.map((path): Change => [path, undefined]), ...backup]
    },
  },
]
