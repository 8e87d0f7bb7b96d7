/** Compares the Protobuf parser with protoc, and the codecs with Python's protobuf, on generated schemas and values. */
import { deepStrictEqual } from 'node:assert'
import { parseSchema, StepBudget } from '@samsa/registry/formats'
import { parseJson } from '@samsa/serde'
import { protobufFromJson, ProtobufSchema } from '@samsa/serde/protobuf'
import { beforeAll, expect, test } from 'vitest'
import { compileCases, type CompiledCase, listGeneratedCases, toPayload } from './protobuf-peer.ts'

let cases: CompiledCase[] = []

beforeAll(async () => {
  cases = await compileCases(listGeneratedCases(150))
})

test("a text has the normal form of protoc's descriptor, in which all names are resolved", () => {
  expect(cases.length).toBeGreaterThan(0)
  for (const { seed, source, descriptor } of cases) {
    const normalize = (text: string): string =>
      parseSchema({ ...source, text }, new StepBudget()).normalize()
    expect(normalize(source.text), `seed ${seed}`).toBe(normalize(descriptor))
  }
})

test("a stored schema gives Python's JSON for its bytes, and its bytes for its JSON", () => {
  for (const { seed, source, values } of cases) {
    const { text } = parseSchema(source, new StepBudget())
    const schema = new ProtobufSchema(
      { ...source, text },
      { countsMapEntries: true, onMismatch: (field) => expect.fail(`seed ${seed}: ${field}`) },
    )
    for (const each of values) {
      const context = `seed ${seed}: ${each.name} ${each.json}`
      const type = schema.findMessage(each.name)!
      const written = schema.encode(type, protobufFromJson(type, parseJson(each.json)))
      // Python writes map entries and extensions in an order of its own.
      expect(written.toSorted().join(), context).toBe(
        toPayload(each, each.written).toSorted().join(),
      )
      for (const payload of [toPayload(each, each.read), written]) {
        const { message, value } = schema.decode(payload)
        const json = schema.toJson(message, value)
        deepStrictEqual(JSON.parse(json), JSON.parse(each.json), `${context} is read as ${json}`)
      }
    }
  }
})

test('indexes with or without map entries name the right message, or are reported as ambiguous', () => {
  const misread: string[] = []
  for (const { seed, source, values } of cases) {
    let warning = ''
    const schema = new ProtobufSchema(source, { onAmbiguity: (text) => (warning = text) })
    for (const each of values) {
      const type = schema.findMessage(each.name)!
      for (const payload of [
        toPayload(each, each.read),
        schema.encode(type, protobufFromJson(type, parseJson(each.json))),
      ]) {
        warning = ''
        const isRight = schema.decode(payload).message === type
        if (!isRight && !warning.includes(each.name)) misread.push(`seed ${seed}: ${each.name}`)
      }
    }
  }
  expect(misread).toEqual([])
})
