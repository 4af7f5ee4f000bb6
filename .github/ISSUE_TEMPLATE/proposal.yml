name: Proposal
description: Something is missing or hard to use.
labels: [enhancement]
body:
  - type: textarea
    attributes: { label: "What do you want to do, and what stops you?" }
    validations: { required: true }
  - type: textarea
    attributes: { label: "Which command or code would you like to write?" }
