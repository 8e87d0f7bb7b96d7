import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { problemOf } from '../frame/api.ts'
import { ClusterReminder } from '../frame/clusters.tsx'
import { useAction } from '../frame/query.ts'
import { Button, IconButton } from './button.tsx'
import { Command } from './command.tsx'
import { TextField } from './fields.tsx'
import { Notice } from './states.tsx'
import { showToast } from './toast.tsx'

/** Opens a `<dialog>` while its component is shown. The browser traps and restores the focus. */
export function useModal() {
  const ref = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const dialog = ref.current!
    dialog.showModal()
    dialog.querySelector<HTMLElement>('input, textarea, select')?.focus()
    return () => dialog.close()
  }, [])
  return ref
}

interface DialogProps {
  title: string
  /** A `drawer` fills the right side, for details beside a list. */
  size?: 'normal' | 'wide' | 'drawer'
  onClose: () => void
  children: ComponentChildren
}

export function Dialog({
  title,
  size = 'normal',
  isLocked = false,
  onClose,
  children,
}: DialogProps & { isLocked?: boolean }) {
  const id = useId()
  const ref = useModal()
  // Browsers let a page prevent only the first Escape, so a locked dialog opens again instead.
  const onClosed = (): void => (isLocked ? ref.current?.showModal() : onClose())
  return (
    <dialog ref={ref} class={`dialog ${size}`} aria-labelledby={id} onClose={onClosed}>
      <div class="dialog-head">
        <h2 id={id}>{title}</h2>
        <IconButton icon="close" label="Close" disabled={isLocked} onClick={onClose} />
      </div>
      {children}
    </dialog>
  )
}

interface FormDialogProps extends DialogProps {
  /** The button's label, such as "Create topic". */
  action: string
  /** The label of the button that closes the dialog, if "Cancel" could be taken for the action. */
  closeLabel?: string
  /** The `samsa` command that does the same. */
  command: string | undefined
  /** How the command differs from the button. */
  commandNote?: string | undefined
  /** Whether closing stops the work. A write goes on, so its dialog stays until the outcome is known. */
  isCancellable?: boolean
  isDestructive?: boolean
  isReady?: boolean
  /** The dialog closes if this resolves, and shows the problem if it rejects. */
  onSubmit: () => Promise<unknown>
}

export function FormDialog({
  action,
  closeLabel = 'Cancel',
  command,
  commandNote,
  isCancellable = false,
  isDestructive,
  isReady = true,
  onSubmit,
  children,
  ...dialog
}: FormDialogProps) {
  const { isBusy, problem, run } = useAction()
  const isLocked = isBusy && !isCancellable
  const form = useRef<HTMLFormElement>(null)
  // The browser's Back button can remove even a locked dialog.
  const finish = async (): Promise<void> => {
    try {
      await onSubmit()
      if (form.current) dialog.onClose()
    } catch (error) {
      if (form.current) throw error
      showToast(`${dialog.title}: ${problemOf(error).message}`, 'danger')
    }
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    if (isReady) run(finish)
  }
  return (
    <Dialog {...dialog} isLocked={isLocked}>
      <form ref={form} class="stack" onSubmit={submit}>
        <ClusterReminder />
        {children}
        <Command text={command} />
        {command !== undefined && commandNote !== undefined && <small>{commandNote}</small>}
        {problem && <Notice tone="danger">{problem.message}</Notice>}
        <div class="dialog-actions">
          <Button disabled={isLocked} onClick={dialog.onClose}>
            {closeLabel}
          </Button>
          <Button
            type="submit"
            variant={isDestructive ? 'danger' : 'primary'}
            isBusy={isBusy}
            disabled={!isReady}
          >
            {action}
          </Button>
        </div>
      </form>
    </Dialog>
  )
}

interface ConfirmDialogProps extends Omit<FormDialogProps, 'children' | 'isDestructive'> {
  /** What is lost for good, with its figures. */
  destroys: ComponentChildren
  /** A name that the user must type first. */
  typedName?: string
  children?: ComponentChildren
}

export function ConfirmDialog({
  destroys,
  typedName,
  isReady = true,
  children,
  ...form
}: ConfirmDialogProps) {
  const [typed, setTyped] = useState('')
  return (
    <FormDialog {...form} isDestructive isReady={isReady && typed === (typedName ?? '')}>
      <Notice tone="danger">{destroys}</Notice>
      {children}
      {typedName !== undefined && (
        <TextField label={`Type “${typedName}” to confirm`} value={typed} onChange={setTyped} />
      )}
    </FormDialog>
  )
}
