/**
 * The acknowledgement types of ShareFetch and ShareAcknowledge. A gap is an acquired offset without a record, or a record
 * that must be neither accepted nor given a dead letter.
 */
export const GAP = 0
export const ACCEPT = 1
export const RELEASE = 2
export const REJECT = 3
export const RENEW = 4

/** Consecutive offsets with one acknowledgement type. */
export interface Acknowledgement {
  readonly firstOffset: number
  lastOffset: number
  readonly type: number
  /** The last offset of the client's acknowledgement batch that has these offsets. */
  readonly batchLastOffset: number
}

/** Acknowledgements as a client sends them: one type for all offsets, or one for each. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly acknowledgeTypes: readonly number[]
}

/**
 * Converts the acknowledgement batches of one partition to ranges with one type each, or returns why they are
 * invalid. Renewals are allowed only if the request sets `isRenewAck`.
 */
export function parseAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  isRenewAck: boolean,
): Acknowledgement[] | string {
  const parsed: Acknowledgement[] = []
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    if (firstOffset > lastOffset || firstOffset <= (parsed.at(-1)?.lastOffset ?? -1)) {
      return `The acknowledged offsets ${firstOffset} to ${lastOffset} are negative, out of order or repeated.`
    }
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) {
      return `The offsets ${firstOffset} to ${lastOffset} need one acknowledgement type, or one each, but have ${types.length}.`
    }
    for (let index = 0; index < types.length; index++) {
      const type = types[index]!
      if (type < GAP || type > RENEW) return `${type} is not an acknowledgement type.`
      if (type === RENEW && !isRenewAck) return 'A request that renews locks must set IsRenewAck.'
      const first = firstOffset + index
      const last = types.length === 1 ? lastOffset : first
      const previous = parsed.at(-1)
      if (index > 0 && previous?.type === type) previous.lastOffset = last
      else parsed.push({ firstOffset: first, lastOffset: last, type, batchLastOffset: lastOffset })
    }
  }
  return parsed
}
