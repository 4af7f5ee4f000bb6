namespace Wetware.Host.Control.Backup;

/// <summary>Which damaged log entries a replay still applies. It stops before any other damaged entry.</summary>
internal enum DamageTolerance
{
    /// <summary>Entries in which provably only payloads are damaged.</summary>
    Payloads,

    /// <summary>Also well-formed transactions, without their payloads. An operator must agree.</summary>
    Transactions,
}
