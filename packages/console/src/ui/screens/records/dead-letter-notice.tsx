import type { RecordView } from '../../../api/records/types.ts'
import { Link } from '../../components/link.tsx'
import { Notice } from '../../components/states.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo, pathToRecord } from '../../frame/router.ts'

interface DeadLetter {
  readonly groupId: string
  readonly topic: string
  readonly partition: string
  readonly offset: string
}

/** Reads the headers that a broker gives to a share group's dead letter (KIP-1191). */
export function readDeadLetter({ headers }: RecordView): DeadLetter | undefined {
  const read = (name: string): string => {
    const value = headers.findLast(({ key }) => key.text === `__dlq.errors.${name}`)?.value
    return value?.encoding === 'text' && !value.isTruncated ? value.text : ''
  }
  const [groupId, topic] = [read('group'), read('topic')]
  const [partition, offset] = [read('partition'), read('offset')]
  return groupId !== '' && topic !== '' && /^\d+$/.test(partition) && /^\d+$/.test(offset)
    ? { groupId, topic, partition, offset }
    : undefined
}

/** Leads to the group's page, because “Send again” would copy the dead letter instead of the record that failed. */
export function DeadLetterNotice({ groupId, topic, partition, offset }: DeadLetter) {
  return (
    <Notice>
      <strong>A dead letter.</strong> Group {groupId} could not process{' '}
      <Link to={pathToRecord({ topic, partition: Number(partition), offset })}>
        {topic}-{partition}, offset {offset}
      </Link>
      . To send that record back, open{' '}
      <Link to={pathTo('groups', groupId, 'dead-letters')}>the group's dead letters</Link>.
    </Notice>
  )
}

/** Explains a list of rows without key and value. A row lacks its headers, so one record is read. */
export function DeadLettersNotice({ topic, row }: { topic: string; row: RecordView | undefined }) {
  const isBare = row?.key === null && row.value === null && row.headerCount > 0
  const { data } = useQuery(
    'records.get',
    isBare
      ? {
          topic,
          partition: row.partition,
          offset: row.offset,
          fingerprint: row.fingerprint,
          form: 'preview',
        }
      : undefined,
    { pollMs: 0 },
  )
  const groupId = data && readDeadLetter(data)?.groupId
  if (groupId === undefined) return null
  return (
    <Notice>
      This topic has dead letters, which only point to the records that failed.{' '}
      <Link to={pathTo('groups', groupId, 'dead-letters')}>
        Show and redrive those of {groupId}
      </Link>
    </Notice>
  )
}
