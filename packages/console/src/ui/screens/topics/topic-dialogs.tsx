import { useState } from 'preact/hooks'
import type { TopicDetails } from '../../../api/topics/types.ts'
import { samsaCommand } from '../../components/command.tsx'
import { ConfirmDialog, FormDialog } from '../../components/dialog.tsx'
import { TextField } from '../../components/fields.tsx'
import { formatPlural } from '../../components/format.ts'
import { Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { useQuery, write } from '../../frame/query.ts'
import { navigate } from '../../frame/router.ts'

interface TopicDialogProps {
  shown: TopicDetails
  onClose: () => void
}

function describeRecords({ recordsMax }: TopicDetails): string {
  if (recordsMax === '0') return 'no records'
  return recordsMax === null
    ? 'an unknown number of records'
    : `up to ${formatPlural(recordsMax, 'record')}`
}

/** Names what depends on the topic. */
function Dependents({ topic }: { topic: string }) {
  const { data } = useQuery('groups.list', { topic, pageSize: 5 }, { pollMs: 0 })
  return (
    <>
      {topic === '_schemas' && (
        <Notice tone="warning">
          A schema registry keeps its schemas here. Without them, records with a schema cannot be
          read, and their schema IDs go to other schemas.
        </Notice>
      )}
      {topic.endsWith('.redriven') && (
        <Notice tone="warning">
          This topic lists the dead letters that were sent back. Without it, they can be sent twice.
        </Notice>
      )}
      {data !== undefined && data.total > 0 && (
        <p>
          The topic is read by {formatPlural(data.total, 'group')}:{' '}
          {data.rows.map(({ groupId }) => groupId).join(', ')}
          {data.total > data.rows.length ? ', …' : '.'}
        </p>
      )}
    </>
  )
}

export function EmptyTopicDialog({ shown, onClose }: TopicDialogProps) {
  const { topic, topicId, partitions, cleanupPolicy } = shown
  const ends = partitions.flatMap(({ partition, endOffset }) =>
    endOffset === null ? [] : { partition, offset: endOffset },
  )
  const obstacle =
    cleanupPolicy?.includes('delete') === false
      ? 'Kafka empties a topic only if its cleanup.policy includes delete. Change that under Configs first.'
      : ends.length < partitions.length && 'A partition is offline. Try again when it has a leader.'
  return (
    <ConfirmDialog
      title={`Empty topic ${topic}`}
      action="Delete the records"
      command={samsaCommand('emptyTopic', topic)}
      destroys={`This deletes ${describeRecords(shown)} in ${formatPlural(partitions.length, 'partition')} for good. The topic and its configs stay, and so do records that arrive from now on.`}
      commandNote="Unlike the button, this also deletes the records that arrive until you run it."
      typedName={topic}
      isReady={!obstacle}
      onClose={onClose}
      onSubmit={() =>
        write('topics.empty', { topic, topicId, ends }).then(() =>
          showToast(`Emptied topic ${topic}`),
        )
      }
    >
      {obstacle && <Notice tone="warning">{obstacle}</Notice>}
      <Dependents topic={topic} />
    </ConfirmDialog>
  )
}

export function DeleteTopicDialog({ shown, onClose }: TopicDialogProps) {
  const { topic, topicId, partitions } = shown
  const submit = async (): Promise<void> => {
    await write('topics.delete', { topic, topicId }, () => navigate('/topics'))
    showToast(`Deleted topic ${topic}`)
  }
  return (
    <ConfirmDialog
      title={`Delete topic ${topic}`}
      action="Delete the topic"
      command={samsaCommand('deleteTopic', topic)}
      destroys={`This deletes the topic for good, with ${formatPlural(partitions.length, 'partition')}, ${describeRecords(shown)}, its configs and all groups' offsets in it.`}
      typedName={topic}
      onClose={onClose}
      onSubmit={submit}
    >
      <Dependents topic={topic} />
    </ConfirmDialog>
  )
}

export function AddPartitionsDialog({ shown: { topic, partitions }, onClose }: TopicDialogProps) {
  const [total, setTotal] = useState(String(partitions.length + 1))
  const isValid = /^\d+$/.test(total) && Number(total) > partitions.length
  return (
    <FormDialog
      title={`Add partitions to ${topic}`}
      action="Add partitions"
      command={samsaCommand('addPartitions', topic, total)}
      isReady={isValid}
      onClose={onClose}
      onSubmit={() =>
        write('topics.addPartitions', { topic, partitions: Number(total) }).then(() =>
          showToast(`Topic ${topic} now has ${total} partitions`),
        )
      }
    >
      <TextField
        label="New total"
        isNumeric
        value={total}
        onChange={setTotal}
        hint={`The topic has ${formatPlural(partitions.length, 'partition')}.`}
        error={isValid ? undefined : `Enter a number above ${partitions.length}.`}
      />
      <Notice tone="warning">
        Partitions cannot be removed again. Most keys move to another partition, so a key's old and
        new records are no longer read in order.
      </Notice>
    </FormDialog>
  )
}
