import type { ToolCases } from '../tool-cases.ts'

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  steps: [
    { args: '--list' },
    { args: '--describe --name basic' },
    {
      args: '--alter --name basic --interval 1000 --metrics org.apache.kafka.producer.,,a --metrics b --match client_id=app-.*',
    },
    { args: '--describe --name basic', until: /=1000/ },
    { args: ['--alter', '--name', 'basic', '--interval', '', '--match', ''] },
    { args: '--describe', until: /=300000/ },
    { args: '--list' },
    { args: '--alter --name basic --interval 5' },
    { args: '--alter --name basic --match host=a' },
    { args: '--alter --name basic --interval soon', stderr: 'Invalid interval value.' },
    { args: '--alter --metrics a', stderr: 'One of --name or --generate-name' },
    { args: '--list --name basic', stderr: "can't be used with option" },
    { args: '--delete', stderr: 'name must be specified with --delete' },
    { args: '--delete --name basic' },
    { args: '--list', until: /^\s*$/ },
    { args: '--alter --generate-name --metrics *', masks: [[/for [\w-]{22}\./g, 'for NAME.']] },
  ],
}
