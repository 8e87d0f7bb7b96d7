/** Compares the keywords of arrays and tuples. */
import type { Json } from '@samsa/serde'
import {
  type ConstraintOf,
  type Constraints,
  listTypes,
  type Sampler,
  selectKind,
} from '@samsa/serde/json-schema-parser'
import {
  collectDifferences,
  type Comparer,
  type Difference,
  explainKeyword,
  explainSubschema,
  nestDifferences,
} from './difference.ts'

export function compareItems(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'items'>,
): Difference[] {
  const writerLength = selectKind(writer, 'items').reduce(
    (length, { prefix }) => Math.max(length, prefix.length),
    0,
  )
  // The last index stands for all items after both tuples.
  const last = Math.max(writerLength, reader.prefix.length)
  return collectDifferences(Array(last + 1).keys(), (index) => {
    const written = comparer.validator.constrainItem(writer, index)
    const read = (reader.prefix[index] ?? reader.rest).all
    const differences = comparer.compare(written, read)
    if (differences.length === 0) return []
    const isRest = index === last
    const path = !isRest ? `/items/${index}` : last === 0 ? '/items' : '/additionalItems'
    const field = last === 0 ? '[]' : `[${index}]`
    const nested = nestDifferences(differences, path, field, (sampler, item) =>
      sampler.arrays(writer, index + 1, new Map([[index, item]])),
    )
    if (last === 0 || index < Math.min(writerLength, reader.prefix.length)) return nested
    const isReaderClosed = listTypes(read).length === 0
    let type: string
    if (isRest) {
      if (written.length > 0 && !isReaderClosed) return nested
      type = isReaderClosed ? 'ADDITIONAL_ITEMS_REMOVED' : 'ADDITIONAL_ITEMS_NARROWED'
    } else if (index < writerLength) {
      type = isReaderClosed
        ? 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'
        : 'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
    } else {
      type =
        written.length === 0
          ? 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'
          : 'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
    }
    return [{ ...nested[0]!, type, path }]
  })
}

export function compareUnusedAdditionalItems(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'unusedAdditionalItems'>,
): Difference[] {
  const written = selectKind(writer, 'unusedAdditionalItems').flatMap(({ schema }) => schema.all)
  if (comparer.compare(written, reader.schema.all).length === 0) return []
  const isClosed = listTypes(reader.schema.all).length === 0
  const type = isClosed ? 'ADDITIONAL_ITEMS_REMOVED' : 'ADDITIONAL_ITEMS_NARROWED'
  const explain = explainSubschema('additionalItems', written.length > 0)
  return [{ type, path: '/additionalItems', field: '', explain, propose: () => [] }]
}

export function compareUniqueItems(writer: Constraints): Difference[] {
  if (selectKind(writer, 'uniqueItems').length > 0) return []
  function* propose(sampler: Sampler): Generator<Json> {
    for (const item of sampler.values(sampler.validator.constrainItem(writer, 0)))
      yield* sampler.arrays(writer, 2, new Map([item, item].entries()))
  }
  const explain = explainKeyword('uniqueItems', undefined, 'true')
  return [{ type: 'UNIQUE_ITEMS_ADDED', path: '/uniqueItems', field: '', explain, propose }]
}

export function compareContains(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'contains'>,
): Difference[] {
  const candidates = selectKind(writer, 'contains')
  const isImplied = candidates.some(
    ({ schema, min, max }) =>
      min >= reader.min &&
      max <= reader.max &&
      comparer.compare(schema.all, reader.schema.all).length === 0 &&
      (reader.max === Infinity || comparer.compare(reader.schema.all, schema.all).length === 0),
  )
  if (isImplied) return []
  function* propose(sampler: Sampler): Generator<Json> {
    yield* sampler.values(writer)
    for (const item of sampler.values(candidates[0]?.schema.all ?? [])) yield [item]
    yield* sampler.arrays([{ ...reader, min: reader.max + 1 }, ...writer], 0)
  }
  const explain = explainSubschema('contains', candidates.length > 0)
  return [{ type: 'TYPE_NARROWED', path: '/contains', field: '', explain, propose }]
}
