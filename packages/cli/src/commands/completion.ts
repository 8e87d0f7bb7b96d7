import { completionScripts } from '../completion/scripts.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { word } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

export const completionCommand: Command = command({
  words: { shell: word('SHELL', 'bash, zsh or fish', { completes: ['bash', 'zsh', 'fish'] }) },
  notes: `Tab then completes commands, options, file names, topics and groups. Topic and group names are fetched from the
broker.`,
  examples: [
    {
      line: "echo 'source <(samsa completion bash)' >> ~/.bashrc",
      about: 'bash; takes effect in new shells',
    },
    { line: "echo 'source <(samsa completion zsh)' >> ~/.zshrc", about: 'zsh' },
    { line: 'samsa completion fish > ~/.config/fish/completions/samsa.fish', about: 'fish' },
  ],

  async run({ words: { shell }, terminal }) {
    if (shell !== 'bash' && shell !== 'zsh' && shell !== 'fish') {
      throw new UsageError(`SHELL must be bash, zsh or fish, got "${shell}".`)
    }
    await terminal.print(completionScripts[shell])
    return ExitCode.done
  },
})
