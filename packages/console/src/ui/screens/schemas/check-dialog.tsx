import { useState } from 'preact/hooks'
import type { CheckResult, Subject } from '../../../api/schemas/types.ts'
import { Button } from '../../components/button.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { Dialog } from '../../components/dialog.tsx'
import { TextArea } from '../../components/fields.tsx'
import { saveFile } from '../../components/save-file.ts'
import { Notice } from '../../components/states.tsx'
import { call } from '../../frame/api.ts'
import { useAction } from '../../frame/query.ts'
import { fileNameOf } from './schema-words.ts'

export function CheckDialog({
  subject,
  shown,
  onClose,
}: {
  subject: string
  shown: Subject
  onClose: () => void
}) {
  const [schema, setSchema] = useState(shown.text)
  const [checked, setChecked] = useState<CheckResult & { readonly schema: string }>()
  const { isBusy, problem, run } = useAction()
  const submit = (event: Event): void => {
    event.preventDefault()
    run(async () => setChecked({ ...(await call('schemas.check', { subject, schema })), schema }))
  }
  // A result applies only to the text that was checked.
  const result = checked?.schema === schema && !problem ? checked : undefined
  const file = fileNameOf(shown.format)
  return (
    <Dialog title={`Check a change to ${subject}`} size="wide" onClose={onClose}>
      <form class="stack" onSubmit={submit}>
        <TextArea
          label="New schema"
          hint="Edit or paste a schema. The check does not register it."
          rows={13}
          value={schema}
          onChange={setSchema}
        />
        {problem && <Notice tone="danger">{problem.message}</Notice>}
        {result && <Result result={result} level={shown.compatibility} />}
        <p class="row muted">
          The command reads the file {file}.
          <Button variant="quiet" icon="download" onClick={() => saveFile(file, [schema])}>
            Save as {file}
          </Button>
        </p>
        <Command
          text={
            result?.isCompatible
              ? samsaCommand('registerSchema', subject, file)
              : samsaCommand('checkSchema', subject, file)
          }
        />
        <div class="dialog-actions">
          <Button onClick={onClose}>Close</Button>
          <Button type="submit" variant="primary" isBusy={isBusy} disabled={schema.trim() === ''}>
            Check compatibility
          </Button>
        </div>
      </form>
    </Dialog>
  )
}

function Result({ result, level }: { result: CheckResult; level: string | null }) {
  if (result.isCompatible && level === 'NONE')
    return (
      <Notice tone="warning">
        <strong>Accepted without a check,</strong> because the subject's level is NONE.
      </Notice>
    )
  if (result.isCompatible)
    return (
      <Notice tone="good">
        <strong>Compatible.</strong> To register it as a new version, save it and run the command.
      </Notice>
    )
  return (
    <Notice tone="danger">
      <strong>Not compatible{level !== null && ` at the level ${level}`}.</strong>
      <ul class="schema-reasons">
        {result.reasons.map((reason) => (
          <li key={reason}>{reason}</li>
        ))}
      </ul>
    </Notice>
  )
}
