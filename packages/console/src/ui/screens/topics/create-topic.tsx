import { useState } from 'preact/hooks'
import { Button } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { FormDialog } from '../../components/dialog.tsx'
import { Select, TextArea, TextField } from '../../components/fields.tsx'
import { showToast } from '../../components/toast.tsx'
import { write } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'

const DEFAULT = 'Broker default'

const policies = [
  ['', DEFAULT],
  ['delete', 'Delete old records'],
  ['compact', 'Keep the latest per key'],
  ['compact,delete', 'Compact and delete'],
] as const
const retentions = [
  ['', DEFAULT],
  ['3600000', '1 hour'],
  ['86400000', '1 day'],
  ['604800000', '7 days'],
  ['2592000000', '30 days'],
  ['-1', 'No time limit'],
] as const

export function CreateTopicButton() {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button writes variant="primary" icon="plus" onClick={() => setOpen(true)}>
        Create topic
      </Button>
      {isOpen && <CreateTopicDialog onClose={() => setOpen(false)} />}
    </>
  )
}

/** Returns only the keys that the user has set, because an untouched field must not override the broker's default. */
function collectConfigs(policy: string, retention: string, more: string) {
  const lines = [
    policy && `cleanup.policy=${policy}`,
    retention && `retention.ms=${retention}`,
    ...more.split('\n'),
  ]
  const configs = new Map<string, string>()
  for (const line of lines.map((each) => each.trim()).filter(Boolean)) {
    const [, key, value] = /^([^=\s]+)\s*=\s*(.+)$/.exec(line) ?? []
    if (key === undefined) return { configs, error: `Expected key=value, got “${line}”.` }
    if (configs.has(key)) return { configs, error: `${key} is set twice.` }
    configs.set(key, value!)
  }
  return { configs, error: undefined }
}

const checkCount = (text: string): string | undefined =>
  /^([1-9]\d*)?$/.test(text) ? undefined : 'Enter a whole number from 1.'

function useForm() {
  const [form, setForm] = useState({
    topic: '',
    partitions: '',
    replicas: '',
    policy: '',
    retention: '',
    more: '',
  })
  const bind = (name: keyof typeof form) => ({
    value: form[name],
    onChange: (value: string) => setForm((old) => ({ ...old, [name]: value })),
  })
  return { form, bind }
}

function CreateTopicDialog({ onClose }: { onClose: () => void }) {
  const { form, bind } = useForm()
  const { topic, partitions, replicas } = form
  const { configs, error } = collectConfigs(form.policy, form.retention, form.more)
  const nameError = /^[\w.-]{0,249}$/.test(topic)
    ? undefined
    : 'Use up to 249 letters, digits, dots, hyphens and underscores.'
  const submit = async (): Promise<void> => {
    await write('topics.create', {
      topic,
      partitions: partitions === '' ? undefined : Number(partitions),
      replicationFactor: replicas === '' ? undefined : Number(replicas),
      configs: Object.fromEntries(configs),
    })
    showToast(`Created topic ${topic}`)
    navigate(pathTo('topics', topic))
  }
  const pairs = [...configs].map(([key, value]) => `${key}=${value}`)
  return (
    <FormDialog
      title="Create a topic"
      action="Create"
      command={
        topic === '' ? undefined : samsaCommand('createTopic', topic, partitions, replicas, pairs)
      }
      isReady={
        topic !== '' && !(nameError ?? error ?? checkCount(partitions) ?? checkCount(replicas))
      }
      onClose={onClose}
      onSubmit={submit}
    >
      <TextField label="Name" {...bind('topic')} error={nameError} />
      <div class="field-row">
        <TextField
          label="Partitions"
          isNumeric
          placeholder={DEFAULT}
          {...bind('partitions')}
          error={checkCount(partitions)}
        />
        <TextField
          label="Replication factor"
          isNumeric
          placeholder={DEFAULT}
          {...bind('replicas')}
          error={checkCount(replicas)}
        />
      </div>
      <div class="field-row">
        <Select<string> label="Cleanup" options={policies} {...bind('policy')} />
        <Select<string> label="Retention" options={retentions} {...bind('retention')} />
      </div>
      <TextArea
        label="More configs"
        rows={2}
        hint="One key=value in each line, such as min.insync.replicas=2"
        {...bind('more')}
        error={error}
      />
    </FormDialog>
  )
}
