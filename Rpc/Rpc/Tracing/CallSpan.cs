using System.Diagnostics;
using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Rpc.Tracing;

/// <summary>
/// One side of a call, for telemetry: its span, if it is sampled, and its duration. Created only if telemetry has a listener. Not safe for
/// concurrent use. Invariant: it ends at most once, and only a started span is reported.
/// </summary>
internal sealed class CallSpan
{
    private const string Other = "_OTHER";

    private readonly bool _isServer;
    private readonly TraceContext? _incoming;
    private readonly Activity? _caller;
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;
    private readonly long _started = Stopwatch.GetTimestamp();
    private string? _method;
    private PeerAddress? _peer;
    private Activity? _activity;
    private bool _hasEnded;

    private UpDownCounter<long> Active => _isServer ? Instruments.ServerActive : Instruments.ClientActive;

    private CallSpan(bool isServer, Activity? caller, TraceContext? incoming)
    {
        _isServer = isServer;
        _caller = caller;
        _incoming = incoming;
    }

    /// <summary>
    /// The activity for code that runs for the call: the server's span, or the caller's activity if the call stays in the process.
    /// </summary>
    public Activity? Ambient => (_activity ?? _caller) is { IsStopped: false } ambient ? ambient : null;

    /// <summary>The trace context for calls that this one causes.</summary>
    public TraceContext? Context =>
        _activity is not null ? TraceContext.Of(_activity)
        : _caller is not null ? TraceContext.Of(_caller)
        : _incoming;

    /// <summary>Starts to measure an outgoing call. The call is reported only if it is sent over a connection.</summary>
    /// <param name="caller">The caller's activity; null if there is none.</param>
    /// <param name="incoming">The trace context of the call that this one passes on, used if there is no activity.</param>
    public static CallSpan OfClient(Activity? caller, TraceContext? incoming) => new(isServer: false, caller, incoming);

    /// <summary>Starts to measure an incoming call.</summary>
    /// <param name="origin">The parent activity for a call without a trace context; null if there is none.</param>
    /// <param name="incoming">The trace context that the call carried.</param>
    public static CallSpan OfServer(Activity? origin, TraceContext? incoming) => new(isServer: true, origin, incoming);

    /// <summary>
    /// Starts the span. Called when the call is sent or received over a connection. Calling this method again only updates the peer's
    /// address.
    /// </summary>
    /// <param name="known">The method; null if it is not known.</param>
    /// <param name="interfaceId">The interface that declares the method.</param>
    /// <param name="methodId">The method's ordinal.</param>
    /// <param name="peer">The peer's address, if it is known.</param>
    public void Begin(KnownMethod? known, ulong interfaceId, ushort methodId, PeerAddress? peer)
    {
        Invariant.Check(!_hasEnded);
        _peer = peer;
        if (_method is not null)
        {
            return;
        }

        _method = known?.Name ?? Other;
        Active.Add(1, new("rpc.system.name", "capnp"), new("rpc.method", _method));
        // A streaming call does not start a new trace, because the traces of heartbeats alone would drown out all others.
        var beginsTrace = _caller is null && _incoming is null;
        if (!WetwareTelemetry.Activities.HasListeners() || (beginsTrace && known is { IsStreaming: true }))
        {
            return;
        }

        _activity = Start(known?.Name ?? "capnp", [new("rpc.system.name", "capnp"), new("rpc.method", _method)]);
        if (known is null && _activity is { IsAllDataRequested: true })
        {
            _activity.SetTag("rpc.method_original", $"@0x{interfaceId:x16}/{methodId}");
        }
    }

    /// <summary>Ends the measurement of this side.</summary>
    /// <param name="error">The type of the error; null if the call succeeded.</param>
    /// <param name="reason">The error message.</param>
    /// <param name="isCanceled">Whether the caller canceled the call.</param>
    public void End(string? error, string? reason, bool isCanceled)
    {
        if (_hasEnded)
        {
            return;
        }

        _hasEnded = true;
        if (_method is null)
        {
            return;
        }

        Active.Add(-1, new("rpc.system.name", "capnp"), new("rpc.method", _method));
        var status = error is not null && isCanceled ? "canceled" : error;
        // On the server side, a call that the client canceled is not an error.
        var isError = status is not null && !(_isServer && isCanceled);
        Measure(status, isError);
        if (_activity is not null)
        {
            Report(_activity, status, isError, reason);
        }
    }

    // By default, .NET uses Activity.Current as the parent, and makes the new activity current. Both are wrong here, because the call may
    // be sent by a thread other than the caller's.
    private Activity? Start(string name, KeyValuePair<string, object?>[] tags)
    {
        var parent = _caller?.Context ?? _incoming?.ToActivityContext() ?? default;
        var current = Activity.Current;
        Activity.Current = null;
        try
        {
            var kind = _isServer ? ActivityKind.Server : ActivityKind.Client;
            return WetwareTelemetry.Activities.StartActivity(kind, parent, tags, null, _startedAt, name);
        }
        finally
        {
            Activity.Current = current;
        }
    }

    private void Report(Activity activity, string? status, bool isError, string? reason)
    {
        if (activity.IsAllDataRequested)
        {
            ReportPeer(activity);
            activity.SetTag("rpc.response.status_code", status);
            if (isError)
            {
                activity.SetTag("error.type", status);
                activity.SetStatus(ActivityStatusCode.Error, reason);
            }
        }

        // Stopping an activity overwrites Activity.Current, so save the current value and restore it afterwards.
        var current = Activity.Current;
        activity.Stop();
        Activity.Current = current is { IsStopped: false } ? current : null;
    }

    private void ReportPeer(Activity activity)
    {
        if (_peer is not { } peer)
        {
            return;
        }

        activity.SetTag("network.transport", peer.Transport);
        activity.SetTag("network.peer.address", peer.Address);
        activity.SetTag("network.peer.port", peer.Port == 0 ? null : peer.Port);
        if (!_isServer)
        {
            activity.SetTag("server.address", peer.Address);
            activity.SetTag("server.port", peer.Port == 0 ? null : peer.Port);
        }
    }

    private void Measure(string? status, bool isError)
    {
        var durations = _isServer ? Instruments.ServerDuration : Instruments.ClientDuration;
        if (!durations.Enabled)
        {
            return;
        }

        var tags = new TagList { { "rpc.system.name", "capnp" }, { "rpc.method", _method } };
        if (status is not null)
        {
            tags.Add("rpc.response.status_code", status);
        }

        if (isError)
        {
            tags.Add("error.type", status);
        }

        if (_peer is { } peer && !_isServer)
        {
            tags.Add("server.address", peer.Address);
            if (peer.Port != 0)
            {
                tags.Add("server.port", peer.Port);
            }
        }

        durations.Record(Stopwatch.GetElapsedTime(_started).TotalSeconds, tags);
    }
}
