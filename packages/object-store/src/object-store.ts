/** S3's minimum size for each part of a multipart upload but the last. */
export const PART_BYTES_MIN: number = 5 * 1024 * 1024
export const KEY_BYTES_MAX = 1024

/** A bucket in a store such as S3. Methods reject with `ObjectStoreError`, and may be retried if that is retriable. */
export interface ObjectStore {
  /** Checks that the bucket exists. An "access denied" response passes, because the credentials may be write-only. */
  check(): Promise<void>
  /** Creates or replaces an object in the bucket with a single request. */
  put(key: string, bytes: Uint8Array): Promise<void>
  /** Starts a multipart upload. The object is created or replaced only when the upload is completed. */
  startUpload(key: string): Promise<Upload>
  /** Closes the HTTP connections to the object store. */
  close(): void
}

/** A multipart upload of one object. Its methods must not be called concurrently. */
export interface Upload {
  addPart(bytes: Uint8Array): Promise<void>
  complete(): Promise<void>
  /** Cancels the multipart upload, and deletes the parts uploaded so far. */
  abort(): Promise<void>
}

export class ObjectStoreError extends Error {
  override readonly name: string = 'ObjectStoreError'
  /** Whether the same request may succeed later without a change of the config. */
  readonly isRetriable: boolean

  constructor(message: string, isRetriable: boolean) {
    super(message)
    this.isRetriable = isRetriable
  }
}

/** Returns why an object key is unusable: it is too long, or has a `.` or `..` that a URL would resolve away. */
export function findKeyProblem(key: string): string | undefined {
  if (Buffer.byteLength(key) > KEY_BYTES_MAX) return `is longer than ${KEY_BYTES_MAX} bytes`
  return /(^|\/)\.\.?(\/|$)/.test(key) ? 'has . or .. as a directory' : undefined
}
