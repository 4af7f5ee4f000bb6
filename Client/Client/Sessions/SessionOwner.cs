using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>The node or client that owns a session, as background work such as lease renewal sees it. Safe for concurrent use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its token is used after the end, and it has no timer or wait handle.")]
internal sealed class SessionOwner
{
    private readonly CancellationTokenSource _ended = new();
    private volatile string? _endReason;
    private long _startedAt;
    private TimeSpan _foundAfter;

    /// <summary>Cancelled when the node has stopped for good, or the client is disposed.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Why the node has stopped or the client was disposed; null while it is running.</summary>
    public string? EndReason => _endReason;

    /// <summary>Logs a failure that no caller receives; null if there is no logger.</summary>
    public Action<WetwareException>? Log { get; set; }

    /// <summary>
    /// Reads the health conditions of the application's hosted consumers, cluster singletons and declared queues; null outside a .NET
    /// generic host.
    /// </summary>
    public Func<IEnumerable<Protocol.Health.HealthCondition>>? Conditions { get; set; }

    /// <summary>Called when a call begins to wait for the node or the connection; null outside a .NET generic host.</summary>
    public Action? OnWait { get; set; }

    /// <summary>Returns the URL of the dashboard, after the host has started; null if the application maps none.</summary>
    public Func<string?>? FindDashboard { get; set; }

    /// <summary>The clock of the node, or else that of the system.</summary>
    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>Whether queries of queues and keys wait for a quorum as long as commands do.</summary>
    public bool RetriesQueries { get; set; }

    /// <summary>Whether a watch fails after <c>OutageMax</c>, as other calls do, instead of waiting until the outage ends.</summary>
    public bool OutagesEndWatches { get; set; }

    /// <summary>
    /// Whether the node has a fault after which it restarts by itself. Commands that it refuses meanwhile wait for the restart.
    /// </summary>
    public bool IsRecovering { get; set; }

    /// <summary>
    /// How long a starting node may still look for a cluster before it bootstraps a new one. Short timeouts are extended by this time.
    /// </summary>
    public TimeSpan UntilFounding => TimeSpan.FromTicks(Math.Max(0, (_foundAfter - TimeProvider.System.GetElapsedTime(_startedAt)).Ticks));

    /// <summary>Records that the node has started to look for a cluster, and will bootstrap one after the given time.</summary>
    public void ExpectFounding(TimeSpan after)
    {
        _startedAt = TimeProvider.System.GetTimestamp();
        _foundAfter = TimeSpan.FromTicks(Math.Clamp(after.Ticks, 0, TimeSpan.TicksPerMinute));
    }

    public void End(string reason)
    {
        _endReason ??= reason;
        _ = _ended.CancelAsync();
    }

    /// <exception cref="ObjectDisposedException">The node has stopped, or the client is disposed.</exception>
    public void ThrowIfEnded()
    {
        if (_endReason is { } reason)
        {
            throw new ObjectDisposedException(null, reason);
        }
    }
}
