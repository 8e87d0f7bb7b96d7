import { type HttpResponse, textResponse } from './http/http-message.ts'
import type { ProcessStats } from './metrics/process-facts.ts'
import { gcPausesSection, processSections } from './metrics/process-sections.ts'
import { renderSections } from './metrics/section.ts'

/** The Prometheus text exposition format. */
const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** Builds a metrics page from parts that yield whole lines. A generator runs only as the client reads. */
export function metricsResponse(
  ...parts: readonly (Generator<string> | readonly string[])[]
): HttpResponse {
  return { status: 200, contentType: METRICS_TYPE, body: concatenate(parts) }
}

function* concatenate(parts: readonly Iterable<string>[]): Generator<string> {
  for (const part of parts) yield* part
}

/** Renders the process metrics as a part of `metricsResponse`. The part is empty without `stats`. */
export async function renderProcess(stats: ProcessStats | undefined): Promise<Generator<string>> {
  return renderSections(processSections(), { process: await stats?.read() })
}

/** Like `renderProcess`, for the operators and the bridge, whose dashboards query Micrometer's names too. */
export async function renderMicrometerProcess(
  stats: ProcessStats | undefined,
): Promise<Generator<string>> {
  return renderSections([...processSections(), gcPausesSection], { process: await stats?.read() })
}

/** Builds the response to a health check: 200 with `state`, such as "ready", or 503 with "not ready". */
export function probeResponse(isOk: boolean, state: string): HttpResponse {
  return isOk ? textResponse(200, state) : textResponse(503, `not ${state}`)
}
