import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import wabt from 'wabt'

/** Compiles a WebAssembly text file into a TypeScript module that exports its bytes. Returns the path and the code. */
export async function wasmFile(source: string, constant: string): Promise<[string, string]> {
  const toolkit = await wabt()
  const name = basename(source, '.wat')
  const features = { simd: true, multi_value: true }
  const module = toolkit.parseWat(source, readFileSync(source, 'utf8'), features)
  try {
    module.validate()
    const { buffer } = module.toBinary({})
    const bytes = [...buffer].join(', ')
    return [`${name}-module.ts`, `export const ${constant}: Uint8Array = Uint8Array.of(${bytes})\n`]
  } finally {
    module.destroy()
  }
}
