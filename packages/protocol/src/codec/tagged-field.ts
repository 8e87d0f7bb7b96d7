/**
 * A tagged field (KIP-482) that this build's schema does not define. It is preserved and encoded again in tag
 * order, so nothing is lost when a message is forwarded, stored or passed to a newer reader.
 */
export interface UnknownTaggedField {
  readonly tag: number
  /** The tagged field's raw value, without its tag and size. */
  readonly bytes: Uint8Array
}
