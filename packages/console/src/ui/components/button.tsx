import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { access } from '../frame/api.ts'
import { Icon, type IconName } from './icon.tsx'

interface CommonProps {
  onClick?: () => void
  disabled?: boolean
  /** Marks a button that leads to a change. A read-only console leaves it out. */
  writes?: boolean
  'aria-pressed'?: boolean
  'aria-expanded'?: boolean
}

interface ButtonProps extends CommonProps {
  type?: 'button' | 'submit'
  variant?: 'plain' | 'primary' | 'danger' | 'quiet'
  icon?: IconName
  isBusy?: boolean
  title?: string | undefined
  children: ComponentChildren
}

export function Button({
  type = 'button',
  variant = 'plain',
  icon,
  isBusy = false,
  writes,
  children,
  ...rest
}: ButtonProps) {
  if (writes && access.value.isReadOnly) return null
  return (
    <button type={type} class={`button ${variant}`} aria-busy={isBusy} {...rest}>
      {isBusy ? <span class="spinner" /> : icon && <Icon name={icon} />}
      {children}
    </button>
  )
}

export function IconButton({
  icon,
  label,
  writes,
  ...rest
}: CommonProps & { icon: IconName; label: string }) {
  if (writes && access.value.isReadOnly) return null
  return (
    <button type="button" class="icon-button" aria-label={label} title={label} {...rest}>
      <Icon name={icon} />
    </button>
  )
}

const COPIED_MS = 1500

export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }) {
  const [isCopied, setCopied] = useState(false)
  useEffect(() => {
    const timer = isCopied ? setTimeout(() => setCopied(false), COPIED_MS) : undefined
    return () => clearTimeout(timer)
  }, [isCopied])
  return (
    <IconButton
      icon={isCopied ? 'check' : 'copy'}
      label={isCopied ? 'Copied' : label}
      onClick={() => void copyText(text).then(setCopied)}
    />
  )
}

async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    // A page without TLS has the clipboard API only on localhost.
    const onCopy = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text)
      event.preventDefault()
    }
    document.addEventListener('copy', onCopy)
    const isCopied = document.execCommand('copy')
    document.removeEventListener('copy', onCopy)
    return isCopied
  }
}
