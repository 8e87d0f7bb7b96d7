import { useState } from 'preact/hooks'
import type { Display, RecordView } from '../../../api/records/types.ts'
import { Button } from '../../components/button.tsx'
import { Dialog } from '../../components/dialog.tsx'
import { Checkbox, Select, TextField } from '../../components/fields.tsx'
import { useQuery } from '../../frame/query.ts'
import { setQuery } from '../../frame/router.ts'
import { FieldText } from './content-text.tsx'
import { COLUMNS_MAX, formatColumns, groupFields } from './record-columns.ts'
import { partFormats } from './record-toolbar.tsx'

const UNSEARCHED_FIELDS_MAX = 12

interface DisplayDialogProps {
  topic: string
  rows: readonly RecordView[]
  display: Display
  /** The columns that the list shows now. */
  columns: readonly string[]
  onClose: () => void
}

/** Each choice applies at once, and is kept in the URL. */
export function DisplayDialog({ topic, rows, display, columns, onClose }: DisplayDialogProps) {
  const [search, setSearch] = useState('')
  const [firstColumns] = useState(columns)
  // A row has only its first fields, so one record is read for the others.
  const sample = rows.find(({ value }) => value?.structure)
  const { data } = useQuery(
    'records.get',
    sample && { topic, partition: sample.partition, offset: sample.offset, form: 'preview' },
    { pollMs: 0 },
  )
  const fields = groupFields(data ? [data, ...rows] : rows)
  const names = [...new Set([...fields.keys(), ...firstColumns, ...columns])]
  const choose = (chosen: readonly string[]): void => setQuery({ columns: formatColumns(chosen) })
  return (
    <Dialog title="Columns and formats" onClose={onClose}>
      <div class="stack">
        {names.length > UNSEARCHED_FIELDS_MAX && (
          <TextField label="Find a field" value={search} onChange={setSearch} />
        )}
        <div class="record-choices" role="group" aria-label="Columns">
          {names.length === 0 && <p class="muted">The listed values have no fields.</p>}
          {names
            .filter((name) => name.toLowerCase().includes(search.toLowerCase()))
            .map((name) => (
              <div key={name}>
                <Checkbox
                  label={name}
                  value={columns.includes(name)}
                  onChange={(isOn) =>
                    choose(isOn ? [...columns, name] : columns.filter((each) => each !== name))
                  }
                />
                <span class="truncate mono muted">
                  <FieldText field={fields.get(name)?.[0]} />
                </span>
              </div>
            ))}
        </div>
        {columns.length === COLUMNS_MAX && <small>A list has at most {COLUMNS_MAX} fields.</small>}
        <div class="row">
          <Button disabled={!display.columns} onClick={() => setQuery({ columns: undefined })}>
            Default columns
          </Button>
          <Button disabled={columns.length === 0} onClick={() => choose([])}>
            Whole value
          </Button>
        </div>
        <div class="record-formats">
          {(['keyFormat', 'valueFormat'] as const).map((name) => (
            <Select
              key={name}
              label={name === 'keyFormat' ? 'Show keys as' : 'Show values as'}
              value={display[name] ?? ''}
              onChange={(format) => setQuery({ [name]: format })}
              options={[['', 'Automatic'], ...partFormats]}
            />
          ))}
        </div>
        <div class="dialog-actions">
          <Button variant="primary" onClick={onClose}>
            Done
          </Button>
        </div>
      </div>
    </Dialog>
  )
}
