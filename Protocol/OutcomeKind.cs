namespace Wetware.Protocol;

/// <summary>
/// The outcome of a proposal. Only after <see cref="Dropped"/> and <see cref="Refused"/> is it safe to propose the same again.
/// </summary>
internal enum OutcomeKind
{
    /// <summary>The proposal was committed and applied.</summary>
    Committed,

    /// <summary>The proposal was not applied and never will be.</summary>
    Dropped,

    /// <summary>The proposal may have been applied, or may be applied later.</summary>
    Unknown,

    /// <summary>The proposal was not applied, and will not be until an operator acts: a disk is full or has failed.</summary>
    Refused,
}
