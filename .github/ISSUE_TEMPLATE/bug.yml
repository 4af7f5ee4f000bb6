name: Bug
description: Something does not work as the documentation says. For a vulnerability, see SECURITY.md.
labels: [bug]
body:
  - type: textarea
    attributes:
      label: What did you do, what happened, and what did you expect?
      description: For a failed test or fuzzer, paste the seed and the command that it prints.
    validations: { required: true }
  - type: input
    attributes: { label: Output of ww --version, description: Add your operating system and processor. }
    validations: { required: true }
  - type: textarea
    attributes:
      label: State of the cluster
      description: The output of ww status and ww member ls, and the logs of that time. Leave out keys and tokens.
      render: text
