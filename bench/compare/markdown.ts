import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus, release, totalmem } from 'node:os'
import { usedApacheVersion } from './apache-release.ts'
import { usedPrograms } from './samsa-program.ts'

/** Describes the benchmark machine and today's date in one line. */
export function describeMachine(): string {
  const [first] = cpus()
  const gigabytes = Math.round(totalmem() / 2 ** 30)
  const day = new Date().toISOString().slice(0, 10)
  const cores = `${cpus().length} cores (${first?.model.trim() ?? 'unknown'})`
  return `${cores}, ${gigabytes} GiB, Linux ${release()}, Node ${process.version}, ${day}`
}

/** Describes the builds of Samsa and the Apache Kafka release that this process has used, and the machine. */
export async function describeSetup(): Promise<string> {
  const samsas = (await usedPrograms()).map(({ commit, nativePackages, variant }) => {
    const native = nativePackages.length > 0 ? nativePackages.join(', ') : 'no native code'
    return `Samsa ${commit} ${variant} (${native})`
  })
  const version = await usedApacheVersion()
  const apache = version === undefined ? [] : [`Apache Kafka ${version}`]
  return [...samsas, ...apache, describeMachine()].join('; ')
}

export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [head, ...rest] = rows
  return [markdownHead(head!), ...rest.map(markdownRow)].join('\n')
}

export function markdownHead(cells: readonly string[]): string {
  const rule = cells.map((_, column) => (column === 0 ? '---' : '---:'))
  return `${markdownRow(cells)}\n${markdownRow(rule)}`
}

export function markdownRow(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`
}

/**
 * Replaces the text between the markers `<!-- NAME -->` and `<!-- /NAME -->` in a file. If the file does not exist,
 * creates it with only the text. Throws if an existing file lacks the markers.
 */
export function writeSection(path: string, name: string, text: string): void {
  if (!existsSync(path)) return writeFileSync(path, `${text}\n`)
  const page = readFileSync(path, 'utf8')
  const [begin, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`]
  const from = page.indexOf(begin)
  const to = page.indexOf(end)
  if (from < 0 || to < from) throw new Error(`${path} has no section ${begin} … ${end}`)
  const before = page.slice(0, from + begin.length)
  writeFileSync(path, `${before}\n\n${text}\n\n${page.slice(to)}`)
}
