import { Select } from '../../components/fields.tsx'
import { Notice } from '../../components/states.tsx'
import { useQuery } from '../../frame/query.ts'
import type { Entry } from './produce-draft.ts'

const formatNames = { AVRO: 'Avro', JSON: 'JSON', PROTOBUF: 'Protobuf' }

interface SchemaHelpProps {
  topic: string
  part: 'key' | 'value'
  entry: Entry
  /** Whether the topic has a schema for this part. */
  hasSchema: boolean
  /** Whether the schema is only known from the topic's newest records. */
  isGuess: boolean
  onChange: (entry: Entry) => void
}

/** Names the schema of the key or the value and offers an example, or warns that the schema is not used. */
export function SchemaHelp({ topic, part, entry, hasSchema, isGuess, onChange }: SchemaHelpProps) {
  const { format, schemaId, message, text } = entry
  const isShown = format === 'schema' || (hasSchema && format === 'null' && part === 'key')
  const { data, problem, isLoading } = useQuery(
    'records.example',
    isShown ? { topic, part, schemaId, message } : undefined,
    { isPreview: true, keepsPrevious: true },
  )
  if (hasSchema && format === 'text')
    return (
      <Notice tone="warning">
        This topic's {part}s have a schema, and its consumers may fail on plain text.
      </Notice>
    )
  if (problem) return <Notice tone="warning">{problem.message}</Notice>
  if (!isShown || data === undefined) return null
  return (
    <>
      <small class="produce-schema">
        Enter JSON for the {formatNames[data.format]} schema {data.recordName} (ID {data.schemaId})
        {isGuess && ", a guess from the topic's newest records"}.{' '}
        {data.text === undefined ? (
          'No example was found for it.'
        ) : (
          <button
            type="button"
            class="link-button"
            disabled={isLoading}
            onClick={() =>
              onChange({ ...entry, format: 'schema', isDefault: true, text: data.text! })
            }
          >
            {text === '' ? 'Insert' : 'Replace with'} an example {part}
          </button>
        )}
      </small>
      {data.messages.length > 1 && (
        <Select<string>
          label={`Message type of the ${part}`}
          value={message ?? data.recordName!}
          options={data.messages.map((name) => [name, name] as const)}
          hint="The schema has several. Choose the one that the topic's consumers expect."
          onChange={(name) => onChange({ ...entry, message: name })}
        />
      )}
    </>
  )
}
