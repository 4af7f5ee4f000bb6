using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wolverine.Configuration;
using Wolverine.Runtime;
using Wolverine.Transports;

namespace Wetware.Wolverine;

/// <summary>The queues and topics of one Wolverine application, by their names and addresses.</summary>
internal sealed class WetwareTransport() : TransportBase<WetwareEndpoint>(Scheme, "Wetware", [Scheme])
{
    private const string Scheme = "wetware";

    private readonly ConcurrentDictionary<string, QueueEndpoint> _queues = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TopicEndpoint> _topics = new(StringComparer.Ordinal);
    private WetwareSession? _session;
    private ILogger? _logger;
    private ReplyQueueEndpoint? _replies;

    internal WetwareSession Session => _session ?? throw NotStarted();

    internal OpenDeliveries Deliveries { get; } = new();

    internal ILogger Logger => _logger ?? throw NotStarted();

    /// <exception cref="ArgumentException">The name is not valid in the cluster, or cannot be part of a URI.</exception>
    public static Uri AddressOf(string kind, string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        if (name is "." or ".." || name.Any(char.IsControl) || Encoding.UTF8.GetByteCount(name) > TransportLimits.NameBytesMax)
        {
            throw new ArgumentException(
                $"the name of a {kind} has up to {TransportLimits.NameBytesMax} bytes and no control characters, and is not '.' or '..'",
                nameof(name)
            );
        }

        return new($"{Scheme}://{kind}/{Uri.EscapeDataString(name)}");
    }

    public QueueEndpoint Queue(string name) =>
        _queues.GetOrAdd(name, static (name, transport) => new(transport, name, EndpointRole.Application), this);

    public TopicEndpoint Topic(string name) => _topics.GetOrAdd(name, static (name, transport) => new(transport, name), this);

    /// <remarks>Wolverine's command line calls this without a started host, so the I/O is left to the listeners and senders.</remarks>
    public override ValueTask InitializeAsync(IWolverineRuntime runtime)
    {
        _logger = runtime.LoggerFactory.CreateLogger("Wetware.Wolverine");
        _session = runtime.Services.GetService<WetwareSession>()
            ?? throw new WetwareOptionsException(
                "Wolverine needs a Wetware node or client in its host: call AddWetware, AddWetwareRuntime or AddWetwareClient"
            );
        if (runtime.Options.EnableRemoteInvocation && _replies is null)
        {
            _replies = new(this);
            _queues[_replies.Name] = _replies;
        }

        return base.InitializeAsync(runtime);
    }

    public override Endpoint? ReplyEndpoint() => _replies ?? base.ReplyEndpoint();

    protected override IEnumerable<WetwareEndpoint> endpoints() => [.. _queues.Values, .. _topics.Values];

    protected override WetwareEndpoint findEndpointByUri(Uri uri) =>
        (uri.Host, Uri.UnescapeDataString(uri.AbsolutePath), uri.Query + uri.Fragment) switch
        {
            (QueueEndpoint.Kind, ['/', _, ..] path, "") => Queue(path[1..]),
            (TopicEndpoint.Kind, ['/', _, ..] path, "") => Topic(path[1..]),
            _ => throw new ArgumentException($"'{uri}' is neither {Scheme}://queue/NAME nor {Scheme}://topic/NAME", nameof(uri)),
        };

    private static InvalidOperationException NotStarted() => new("Wolverine has not started the Wetware transport");
}
