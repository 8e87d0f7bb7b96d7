/** ASN.1 tag bytes (X.690). */
export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  teletexString: 0x14,
  ia5String: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  generalString: 0x1b,
  bmpString: 0x1e,
  sequence: 0x30,
  set: 0x31,
  /** Base of the implicit context-specific ASN.1 tags. Add the field number to get the tag. */
  implicit: 0x80,
  /** Base of the explicit context-specific ASN.1 tags. Add the field number to get the tag. */
  explicit: 0xa0,
} as const
