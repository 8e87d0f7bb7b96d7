/** The parser of `.proto` files. It loads no library. */
export * from './literals.ts'
export * from './load.ts'
export * from './model.ts'
export type { OptionCodec } from './option-codec.ts'
export { LENGTH_PREFIXED, VARINT, writeField } from './wire.ts'
export * from './outline.ts'
