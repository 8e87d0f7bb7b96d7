import { Command } from './command.tsx'

/** A command that reads what the user has entered from a file, with a button that saves the file. */
export function FileCommand({
  text,
  file,
  onSave,
}: {
  text: string | undefined
  file: string
  onSave: () => void
}) {
  return (
    <>
      <Command text={text} />
      <small>
        The command reads a file.{' '}
        <button type="button" class="link-button" onClick={onSave}>
          Save as {file}
        </button>
      </small>
    </>
  )
}
