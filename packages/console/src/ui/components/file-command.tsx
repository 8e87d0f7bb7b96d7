import { Command } from './command.tsx'

/** A command that reads what the user has entered from a file, with a button that saves the file. */
export function FileCommand({
  text,
  file,
  hasSecrets = false,
  onSave,
}: {
  text: string | undefined
  file: string
  hasSecrets?: boolean
  onSave: () => void
}) {
  return (
    <>
      <Command text={text} />
      <small>
        The command reads a file{hasSecrets && ', which has any passwords in plain text'}.{' '}
        <button type="button" class="link-button" onClick={onSave}>
          Save as {file}
        </button>
      </small>
    </>
  )
}
