using Wolverine.Configuration;
using Wolverine.Runtime;
using Wolverine.Transports.Sending;

namespace Wetware.Wolverine;

/// <summary>A queue or a topic.</summary>
internal abstract class WetwareEndpoint : Endpoint
{
    protected WetwareEndpoint(WetwareTransport transport, string kind, string name, EndpointRole role)
        : base(WetwareTransport.AddressOf(kind, name), role)
    {
        Transport = transport;
        Name = name;
        Mapper = new(this);
        EndpointName = name;

        // Wolverine's own default keeps messages in memory, where a crash loses them.
        Mode = EndpointMode.Inline;
    }

    public string Name { get; }

    public override string BrokerRole => Uri.Host;

    internal WetwareTransport Transport { get; }

    internal HeaderMapper Mapper { get; }

    /// <summary>Completes when a majority of the replicas has the message on disk.</summary>
    public abstract ValueTask PublishAsync(OutgoingMessage message);

    /// <summary>Looks up the queues that a publish to this endpoint goes to.</summary>
    public abstract Task ResolveAsync();

    protected override ISender CreateSender(IWolverineRuntime runtime) => new EndpointSender(this, isForDeadLetters: false);
}
