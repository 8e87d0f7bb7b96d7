import type { HttpExchange } from '@samsa/service/http'

/** Beyond this many request metric series, new paths are labeled with their route, such as `/topics/{topicname}`. */
const SERIES_MAX = 2000

export interface RequestSeries {
  readonly method: string
  readonly path: string
  readonly code: number
  count: number
}

/** Counts HTTP requests by method, path and status code. */
export class HttpStats {
  bytesRead = 0
  bytesWritten = 0
  readonly series: Map<string, RequestSeries> = new Map()

  count({ method, path, route, status, requestBytes, responseBytes }: HttpExchange): void {
    this.bytesRead += requestBytes
    this.bytesWritten += responseBytes
    const known = this.series.get(`${status} ${method} ${path}`)
    if (known !== undefined) return void known.count++
    // Strimzi's dashboards need the actual URL path as a metric label. Failed requests are labeled with the route
    // template instead, such as `/topics/{topicname}`, so that made-up paths do not create new series.
    const hasOwnSeries = route !== undefined && status < 400 && this.series.size < SERIES_MAX
    const label = hasOwnSeries ? path : (route?.path ?? 'unknown')
    const key = `${status} ${method} ${label}`
    const series = this.series.get(key) ?? { method, path: label, code: status, count: 0 }
    series.count++
    this.series.set(key, series)
  }
}
