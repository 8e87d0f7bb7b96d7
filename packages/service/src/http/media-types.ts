export const FORM_TYPE = 'application/x-www-form-urlencoded'

/** Returns a Content-Type or an entry of Accept without its parameters, in lower case. */
export function mediaTypeOf(header: string): string {
  const end = header.indexOf(';')
  return (end < 0 ? header : header.slice(0, end)).trim().toLowerCase()
}

/** Whether an Accept header allows one of the media types. A missing header allows all. */
export function acceptsAny(accept: string | undefined, mediaTypes: readonly string[]): boolean {
  if (accept === undefined || accept.trim() === '') return true
  return accept.split(',').some((entry) => {
    if (/;\s*q=0(\.0*)?\s*(;|$)/i.test(entry)) return false
    const range = mediaTypeOf(entry)
    if (range === '*/*') return true
    if (!range.endsWith('/*')) return mediaTypes.includes(range)
    return mediaTypes.some((type) => type.startsWith(range.slice(0, -1)))
  })
}
