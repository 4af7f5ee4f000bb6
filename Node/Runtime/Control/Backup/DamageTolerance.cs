namespace Wetware.Host.Control.Backup;

/// <summary>Which damaged log entries a replay still applies. It stops before any other damaged entry.</summary>
internal enum DamageTolerance
{
    /// <summary>Entries in which provably only payloads are damaged.</summary>
    Payloads,

    /// <summary>
    /// Also transactions that can still be parsed, although more than their payloads may be damaged. All their payloads count as lost, so
    /// an operator must agree.
    /// </summary>
    Transactions,
}
