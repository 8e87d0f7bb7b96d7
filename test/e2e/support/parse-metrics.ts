/** One sample line of a Prometheus metrics page. */
export interface Sample {
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

const HEAD = /^# (HELP|TYPE) ([a-z_:][\w:]*) (.+)$/i
const SAMPLE = /^([a-z_:][\w:]*)(?:\{(.*)\})? (\S+)$/i
const LABEL = /([a-z_]\w*)="((?:[^"\\]|\\[\\"n])*)"(?:,|$)/gi

/**
 * Parses the Prometheus text format strictly: each family must be contiguous and follow its HELP and TYPE lines,
 * and no sample may repeat. Throws at the first invalid line.
 */
export function parseMetrics(text: string): readonly Sample[] {
  const samples: Sample[] = []
  const heads = new Set<string>()
  const seen = new Set<string>()
  let family = ''
  for (const line of text.trimEnd().split('\n')) {
    const [, what, named = ''] = HEAD.exec(line) ?? []
    if (what !== undefined) {
      if (heads.has(`${what} ${named}`)) throw new Error(`duplicate HELP or TYPE line: ${line}`)
      if (what === 'TYPE' && named !== family) throw new Error(`no HELP before ${line}`)
      heads.add(`${what} ${named}`)
      family = named
      continue
    }
    const [, name = '', labelText = '', value = ''] = SAMPLE.exec(line) ?? []
    const labels = [...labelText.matchAll(LABEL)]
    const id = line.slice(0, line.lastIndexOf(' '))
    const isWhole = labels.map(([label]) => label).join('') === labelText
    if (name !== family || !isWhole || Number.isNaN(Number(value)) || seen.has(id)) {
      throw new Error(`invalid or duplicate sample in metric family ${family}: ${line}`)
    }
    seen.add(id)
    samples.push({
      name,
      labels: Object.fromEntries(
        labels.map(([, label = '', labelValue = '']) => [label, labelValue]),
      ),
      value: Number(value),
    })
  }
  return samples
}
