/** Prints Avro's binary encoding as JSON, in the two styles that value-json.ts reads, without building the value. */
import type { JsonOutput } from '../json-output.ts'
import { shortenFloat } from '../json.ts'
import { VarintReader } from '../wire.ts'
import { measureAvro } from './measure.ts'
import {
  type AvroType,
  branchNameOf,
  type CollectionType,
  namesBranches,
  printedScaleOf,
  type RecordType,
  type UnionType,
} from './model.ts'

/** Prints one value, which `measureAvro` has validated. */
type Print = (reader: VarintReader, output: JsonOutput) => void

const COMMA = 0x2c
const COLON = 0x3a
const OPEN_BRACKET = 0x5b
const CLOSE_BRACKET = 0x5d
const OPEN_BRACE = 0x7b
const CLOSE_BRACE = 0x7d

export class AvroPrinter {
  readonly #root: AvroType
  readonly #isPlain: boolean
  readonly #records = new Map<RecordType, Print>()
  readonly #print: Print

  constructor(root: AvroType, isPlain: boolean) {
    this.#root = root
    this.#isPlain = isPlain
    this.#print = this.#compile(root)
  }

  /** As in Confluent's serializer, top-level `bytes` have no length prefix. */
  print(payload: Buffer, output: JsonOutput): void {
    const root = this.#root
    const reader = new VarintReader(payload)
    if (root.kind === 'bytes') return this.#compileBytes(root, payload.length)(reader, output)
    measureAvro(root, payload)
    this.#print(reader, output)
  }

  #compile(type: AvroType): Print {
    switch (type.kind) {
      case 'null':
        return (_, output) => output.ascii('null')
      case 'boolean':
        return (reader, output) => output.ascii(reader.bytes[reader.at++] ? 'true' : 'false')
      case 'int':
      case 'long':
        return (reader, output) => output.ascii(String(reader.readExactly()))
      case 'float':
        return (reader, output) =>
          printFloat(shortenFloat(reader.bytes.readFloatLE(reader.skip(4))), output)
      case 'double':
        return (reader, output) => printFloat(reader.bytes.readDoubleLE(reader.skip(8)), output)
      case 'string':
        return printString
      case 'bytes':
        return this.#compileBytes(type, undefined)
      case 'fixed':
        return this.#compileBytes(type, type.size)
      case 'enum': {
        const symbols = Array.from(type.symbols, (symbol) => Buffer.from(JSON.stringify(symbol)))
        return (reader, output) => output.copy(symbols[reader.read()]!)
      }
      case 'union':
        return this.#compileUnion(type)
      case 'record':
        return this.#records.get(type) ?? this.#compileRecord(type)
      case 'array':
      case 'map':
        return this.#compileCollection(type)
    }
  }

  #compileBytes(type: AvroType, size: number | undefined): Print {
    const scale = this.#isPlain ? printedScaleOf(type) : undefined
    return (reader, output) => {
      const bytes = reader.bytes.subarray(reader.skip(size ?? reader.read()), reader.at)
      if (scale === undefined) output.text(JSON.stringify(bytes.toString('latin1')))
      else output.ascii(formatDecimal(bytes, scale))
    }
  }

  #compileUnion(type: UnionType): Print {
    const branches = type.branches.map((branch): Print => {
      const print = this.#compile(branch)
      if (branch.kind === 'null' || (this.#isPlain && !namesBranches(type))) return print
      const opening = Buffer.from(`{${JSON.stringify(branchNameOf(branch))}:`)
      return (reader, output) => {
        output.copy(opening)
        print(reader, output)
        output.byte(CLOSE_BRACE)
      }
    })
    return (reader, output) => branches[reader.read()]!(reader, output)
  }

  #compileRecord(type: RecordType): Print {
    const fields: { readonly key: Buffer; readonly print: Print }[] = []
    const print: Print = (reader, output) => {
      output.byte(OPEN_BRACE)
      for (const field of fields) {
        output.copy(field.key)
        field.print(reader, output)
      }
      output.byte(CLOSE_BRACE)
    }
    // A record can be recursive, so it is registered before its fields are compiled.
    this.#records.set(type, print)
    for (const { name, type: child } of type.fields.values()) {
      const key = Buffer.from(`${fields.length > 0 ? ',' : ''}${JSON.stringify(name)}:`)
      fields.push({ key, print: this.#compile(child) })
    }
    return print
  }

  #compileCollection({ kind, element }: CollectionType): Print {
    const print = this.#compile(element)
    const isMap = kind === 'map'
    return (reader, output) => {
      let isFirst = true
      output.byte(isMap ? OPEN_BRACE : OPEN_BRACKET)
      for (let count = reader.read(); count !== 0; count = reader.read()) {
        // A negative item count is followed by the block's size in bytes.
        if (count < 0) reader.read()
        for (let left = Math.abs(count); left > 0; left--, isFirst = false) {
          if (!isFirst) output.byte(COMMA)
          if (isMap) {
            printString(reader, output)
            output.byte(COLON)
          }
          print(reader, output)
        }
      }
      output.byte(isMap ? CLOSE_BRACE : CLOSE_BRACKET)
    }
  }
}

function printString(reader: VarintReader, output: JsonOutput): void {
  output.string(reader.bytes, reader.skip(reader.read()), reader.at)
}

function printFloat(value: number, output: JsonOutput): void {
  if (!Number.isFinite(value)) output.ascii(`"${value}"`)
  else output.ascii(Object.is(value, -0) ? '-0.0' : String(value))
}

function formatDecimal(bytes: Buffer, scale: number): string {
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`))
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return unscaled < 0n ? `-${text}` : text
}
