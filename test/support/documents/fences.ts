import { readFileSync } from 'node:fs'

/** A fenced code block of a Markdown page. */
export interface Fence {
  /** Language tag after the opening backticks: `sh`, `properties`, `ts`. */
  readonly language: string
  /** Line number, within the Markdown page, of the code block's first content line. */
  readonly line: number
  readonly text: string
}

export function fencesOf(page: URL): readonly Fence[] {
  const fences: Fence[] = []
  let open: { language: string; line: number; lines: string[] } | undefined
  for (const [index, line] of readFileSync(page, 'utf8').split('\n').entries()) {
    const marks = /^\s*```(\w*)/.exec(line)
    if (marks === null) open?.lines.push(line)
    else if (open === undefined) open = { language: marks[1] ?? '', line: index + 2, lines: [] }
    else {
      fences.push({ language: open.language, line: open.line, text: `${open.lines.join('\n')}\n` })
      open = undefined
    }
  }
  return fences
}

export interface Command {
  readonly line: number
  readonly text: string
}

/** Splits a shell block into commands, dropping comments and joining lines continued by a backslash. */
export function commandsOf({ text, line: first }: Fence): readonly Command[] {
  const commands: Command[] = []
  let begun = ''
  for (const [index, line] of text.split('\n').entries()) {
    const whole = begun + line.replace(/(^|\s)# .*$/, '').trimEnd()
    begun = whole.endsWith('\\') ? `${whole.slice(0, -1)} ` : ''
    if (begun === '' && whole.trim() !== '') commands.push({ line: first + index, text: whole })
  }
  return commands
}
