namespace Wetware.Client;

/// <summary>What becomes of the occurrences of a <see cref="RecurringPublish"/> that are over a minute late, as after an outage.</summary>
public enum MissedRuns
{
    /// <summary>Only the latest late occurrence is published. If another occurrence is due and on time, no late one is published.</summary>
    Latest,

    /// <summary>None is published.</summary>
    Skip,

    /// <summary>All are published, in their order.</summary>
    All,
}
