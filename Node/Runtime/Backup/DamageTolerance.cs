namespace Wetware.Host.Backup;

/// <summary>Which damaged entries a replay passes. It ends before any other.</summary>
internal enum DamageTolerance
{
    /// <summary>Those in which provably only payloads are damaged.</summary>
    Payloads,

    /// <summary>Also well-formed transactions, without their payloads. An operator must agree.</summary>
    Transactions,
}
