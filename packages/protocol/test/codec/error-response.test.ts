import { expect, test } from 'vitest'
import { apis, Reader, Writer } from '../../src/index.ts'

const CODE = 42

/** Collects every error code field, at any depth. */
function errorsIn(value: unknown): number[] {
  if (value === null || typeof value !== 'object') return []
  return Object.entries(value).flatMap(([name, inner]) =>
    /errorCode$/i.test(name) ? [inner as number] : errorsIn(inner),
  )
}

test.for(apis.map((api) => [api.name, api] as const))(
  '%s has an error-only response in each version, with the error code exactly once',
  ([, api]) => {
    for (let version = api.versionMin; version <= api.versionMax; version++) {
      const writer = new Writer()
      api.response.encode(writer, api.errorResponse(CODE, version), version)
      const decoded = api.response.decode(new Reader(writer.finishBytes()), version)
      const errors = errorsIn(decoded).filter((code) => code !== 0)
      expect([version, errors]).toEqual([version, [CODE]])
    }
  },
)
