import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { access } from '../frame/api.ts'
import { Button } from './button.tsx'
import { Icon } from './icon.tsx'

interface MenuAction {
  readonly label: string
  readonly isDisabled?: boolean
  readonly run: () => void
}

/** Keeps a page's rare and destructive buttons out of the way. A read-only console leaves it out. */
export function MoreActions({ actions }: { actions: readonly MenuAction[] }) {
  const [isOpen, setOpen] = useState(false)
  const root = useRef<HTMLDivElement>(null)
  const close = (): void => {
    root.current!.querySelector('button')!.focus()
    setOpen(false)
  }
  useLayoutEffect(() => {
    if (!isOpen) return undefined
    const abort = new AbortController()
    const options = { signal: abort.signal }
    const onLeave = ({ target }: Event): void => setOpen(root.current!.contains(target as Node))
    document.addEventListener('pointerdown', onLeave, options)
    document.addEventListener(
      'keyup',
      (event) => (event.key === 'Escape' ? close() : onLeave(event)),
      options,
    )
    return () => abort.abort()
  }, [isOpen])
  if (access.value.isReadOnly) return null
  return (
    <div ref={root} class="more-actions">
      <Button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Actions <Icon name="chevronDown" />
      </Button>
      {isOpen && (
        <div>
          {actions.map(({ label, isDisabled = false, run }) => (
            <Button
              key={label}
              variant="quiet"
              disabled={isDisabled}
              onClick={() => {
                // The focus moves first, so that a dialog returns it to a button that still exists.
                close()
                run()
              }}
            >
              {label}
            </Button>
          ))}
        </div>
      )}
    </div>
  )
}
