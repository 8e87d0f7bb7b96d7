/** Totals of the requests and responses on one or more connections. Sizes include the length prefix. */
export class Traffic {
  requests = 0
  responses = 0
  sentBytes = 0
  receivedBytes = 0

  countRequest(frame: readonly Uint8Array[]): void {
    this.requests++
    for (const part of frame) this.sentBytes += part.length
  }

  /** `payload` is the response without its length prefix. */
  countResponse(payload: Uint8Array): void {
    this.responses++
    this.receivedBytes += Int32Array.BYTES_PER_ELEMENT + payload.length
  }
}
