import { useEffect, useRef, useState } from 'preact/hooks'
import type { ConfigField, NewConfig, Plugin } from '../../../api/connectors/types.ts'
import { Button } from '../../components/button.tsx'
import { samsaCommand } from '../../components/command.tsx'
import { Segmented, Select, TextArea, TextField } from '../../components/fields.tsx'
import { FileCommand } from '../../components/file-command.tsx'
import { formatPlural } from '../../components/format.ts'
import { Card, Page } from '../../components/page.tsx'
import { saveFile } from '../../components/save-file.ts'
import { Loaded, Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { call } from '../../frame/api.ts'
import { type Action, useAction, useQuery, write } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'
import './connectors.css'

type Config = NewConfig['config']

/** The worker's description of the keys, and the config to which its errors apply. */
interface Validation {
  readonly fields: readonly ConfigField[]
  readonly config?: Config
}

const CLASS = 'connector.class'
const FILE = 'connector.json'
const CONVERTER = /^(key|value)\.converter$/
const MULTILINE = /((keystore|private)\.key|certificates|certificate\.chain|query)$/
const converters = [
  'org.apache.kafka.connect.storage.StringConverter',
  'org.apache.kafka.connect.json.JsonConverter',
  'org.apache.kafka.connect.converters.ByteArrayConverter',
  'io.confluent.connect.avro.AvroConverter',
]

const formatConfig = (config: Config): string =>
  Object.keys(config).length === 0 ? '' : JSON.stringify(config, null, 2)

export function Screen() {
  const query = useQuery('connectors.plugins', {}, { pollMs: 0 })
  return (
    <Page title="Create a connector" parents={[{ label: 'Connectors', to: '/connectors' }]}>
      <Loaded query={query}>{({ rows }) => <Editor plugins={rows} />}</Loaded>
    </Page>
  )
}

/** The config is edited either in the form, or as `text`. It stays out of the URL, because it has secrets. */
function useDraft(plugins: readonly Plugin[]) {
  const [config, setConfig] = useState<Config>({})
  const [text, setText] = useState<string>()
  const [validation, setValidation] = useState<Validation>({ fields: [] })
  const read = async (): Promise<Config> =>
    text === undefined ? config : (await call('connectors.parse', { configText: text })).config
  return {
    config,
    text,
    validation,
    read,
    setConfig,
    editText: (next: string): void => {
      setText(next)
      setValidation({ fields: [] })
    },
    /** Only the plug-in is sent, so that the worker does not yet connect to what the config names. */
    showForm: async (next: Config): Promise<void> => {
      const plugin = next[CLASS]
      // Older Apache workers do not describe a sink without topics.
      const isSource = plugins.some(
        ({ className, type }) => className === plugin && type !== 'sink',
      )
      const probe = { [CLASS]: plugin ?? '', ...(!isSource && { topics: 'topic' }) }
      setValidation(plugin ? await call('connectors.validate', { config: probe }) : { fields: [] })
      setConfig(next)
      setText(undefined)
    },
    /** Resolves with the config if it is valid. */
    validate: async (): Promise<Config | undefined> => {
      const next = await read()
      const { fields } = await call('connectors.validate', { config: next })
      setValidation((last) => {
        // A worker that cannot resolve a placeholder describes only that key.
        const kept = last.fields.map((field) => ({ ...field, errors: [] }))
        return { config: next, fields: fields.length > 1 ? fields : [...kept, ...fields] }
      })
      return fields.every(({ errors }) => errors.length === 0) ? next : undefined
    },
  }
}

function Editor({ plugins }: { plugins: readonly Plugin[] }) {
  const draft = useDraft(plugins)
  const { config, text, validation } = draft
  const { isBusy, problem, run } = useAction()
  const form = useRef<HTMLFormElement>(null)
  useEffect(
    () => form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus(),
    [validation],
  )
  const create = async (): Promise<void> => {
    const valid = await draft.validate()
    if (valid === undefined) return
    const { connector } = await write('connectors.create', { config: valid })
    showToast(`Created ${connector}`)
    if (form.current) navigate(pathTo('connectors', connector))
  }
  const isReady = Boolean(text?.trim() ?? config[CLASS])
  const isValidated = text === undefined ? validation.config === config : Boolean(validation.config)
  return (
    <form ref={form} class="connector-form" onSubmit={(event) => event.preventDefault()}>
      <Card isPadded>
        <ConfigInput draft={draft} plugins={plugins} run={run} />
        {problem ? (
          <Notice tone="danger">{problem.message}</Notice>
        ) : (
          isValidated && <Result fields={validation.fields} />
        )}
        {isReady && (
          <FileCommand
            text={samsaCommand('createConnector', FILE)}
            file={FILE}
            hasSecrets
            onSave={() => run(async () => saveFile(FILE, [formatConfig(await draft.read())]))}
          />
        )}
        <div class="dialog-actions">
          <Button writes disabled={!isReady} onClick={() => run(draft.validate)}>
            Validate
          </Button>
          <Button
            writes
            variant="primary"
            isBusy={isBusy}
            disabled={!isReady}
            onClick={() => run(create)}
          >
            Create connector
          </Button>
        </div>
      </Card>
    </form>
  )
}

function ConfigInput({
  draft,
  plugins,
  run,
}: {
  draft: ReturnType<typeof useDraft>
  plugins: readonly Plugin[]
  run: Action['run']
}) {
  const { config, text, validation } = draft
  return (
    <>
      {' '}
      <div>
        <Segmented
          label="Editor"
          value={text === undefined ? 'form' : 'text'}
          options={[
            ['form', 'Form'],
            ['text', 'JSON or properties'],
          ]}
          onChange={(mode) =>
            run(async () =>
              mode === 'form'
                ? draft.showForm(await draft.read())
                : draft.editText(text ?? formatConfig(config)),
            )
          }
        />
      </div>
      {text === undefined ? (
        <>
          <PluginSelect
            plugins={plugins}
            config={config}
            onChange={(next) => run(() => draft.showForm(next))}
          />
          <Fields
            key={config[CLASS]}
            validation={validation}
            config={config}
            onChange={draft.setConfig}
          />
        </>
      ) : (
        <TextArea
          label="Config"
          hint="Paste a config with name and connector.class, or the body of POST /connectors."
          rows={14}
          value={text}
          onChange={draft.editText}
        />
      )}
    </>
  )
}

interface ConfigProps {
  config: Config
  onChange: (config: Config) => void
}

function PluginSelect({ plugins, config, onChange }: ConfigProps & { plugins: readonly Plugin[] }) {
  const { [CLASS]: chosen = '', name } = config
  const options = plugins
    .map(({ className, type }) => {
      const simple = className.split('.').at(-1)!
      const isAmbiguous = plugins.filter((it) => it.className.endsWith(`.${simple}`)).length > 1
      return [
        className,
        `${type === 'sink' ? 'Sink' : 'Source'}: ${isAmbiguous ? className : simple}`,
      ] as const
    })
    .sort((one, other) => one[1].localeCompare(other[1]))
  // A pasted config can name its plug-in by an alias.
  const isListed = plugins.some(({ className }) => className === chosen)
  return (
    <Select
      label="Plug-in"
      hint="A source copies records into Kafka, and a sink copies them out."
      value={chosen}
      options={isListed ? options : [[chosen, chosen || 'Choose a plug-in'], ...options]}
      onChange={(next) => onChange({ ...(chosen ? name && { name } : config), [CLASS]: next })}
    />
  )
}

type Field = Partial<ConfigField> & { readonly key: string }

function Fields({ validation, config, onChange }: ConfigProps & { validation: Validation }) {
  const [search, setSearch] = useState('')
  // A field moves to the top only with a validation, so that it keeps the focus while it is edited.
  const [initial] = useState(config)
  const given = validation.config ?? initial
  const fields = new Map<string, Field>(validation.fields.map((field) => [field.key, field]))
  for (const key of Object.keys(given)) if (!fields.has(key)) fields.set(key, { key })
  fields.delete(CLASS)
  const errorOf = ({ key, errors }: Field): string | undefined =>
    (validation.config && given[key] === config[key] && errors?.join(' ')) || undefined
  const rankOf = ({ key }: Field): number =>
    key === 'name' ? 0 : key.includes('.converter') ? 2 : 1
  const { main = [], more = [] } = Object.groupBy(
    [...fields.values()].sort((one, other) => rankOf(one) - rankOf(other)),
    ({ key, errors, isImportant }) =>
      isImportant || key in given || errors?.length ? 'main' : 'more',
  )
  const show = (shown: readonly Field[]) => (
    <div class="connector-fields">
      {shown.map((field) => (
        <KeyField
          key={field.key}
          field={field}
          error={errorOf(field)}
          config={config}
          onChange={onChange}
        />
      ))}
    </div>
  )
  return (
    <>
      {main.length > 0 && show(main)}
      {more.length > 0 && (
        <details class="connector-trace">
          <summary>{formatPlural(more.length, 'more key')}</summary>
          <div class="stack">
            <TextField
              label="Find a key"
              hint="The keys of a converter or a transform appear when you validate. Add any other key as JSON."
              value={search}
              onChange={setSearch}
            />
            {show(
              more.filter(({ key }) => key.toLowerCase().includes(search.trim().toLowerCase())),
            )}
          </div>
        </details>
      )}
    </>
  )
}

function KeyField({
  field,
  error,
  config,
  onChange,
}: ConfigProps & { field: Field; error: string | undefined }) {
  const { key, about = '', choices = [], defaultValue, isRequired, isSecret = false } = field
  const { [key]: value = '', ...others } = config
  const common = {
    label: isRequired ? `${key} (required)` : key,
    hint: about.replaceAll('`', ''),
    value,
    error,
    onChange: (next: string) => onChange(next === '' ? others : { ...config, [key]: next }),
  }
  // An input element would drop line breaks.
  if (value.includes('\n') || MULTILINE.test(key)) return <TextArea rows={3} {...common} />
  return (
    <TextField
      {...common}
      placeholder={defaultValue ?? ''}
      isSecret={isSecret}
      autocomplete={isSecret ? 'new-password' : 'off'}
      suggestions={choices.length === 0 && CONVERTER.test(key) ? converters : choices}
    />
  )
}

function Result({ fields }: { fields: readonly ConfigField[] }) {
  const invalid = fields.filter(({ errors }) => errors.length > 0)
  if (invalid.length === 0) return <Notice tone="good">The config is valid.</Notice>
  return (
    <Notice tone="danger">
      {invalid.map(({ key, errors }) => (
        <p key={key} class="connector-text">
          {key !== CLASS && <strong>{key}: </strong>}
          {errors.join(' ')}
        </p>
      ))}
    </Notice>
  )
}
