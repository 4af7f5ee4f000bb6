using System.Collections.Immutable;
using System.IO.Pipelines;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Members;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>A peer that speaks the real protocol, and answers what a trial sets.</summary>
internal sealed class StubNode(StubNetwork network, int number) : Wire.Terminal.IServer, Wire.Guide.IServer, Wire.Consensus.IServer
{
    private readonly List<RpcConnection> _connections = [];

    public bool IsDown { get; set; }

    public bool IsFrozen { get; set; }

    /// <summary>The seconds that calls take.</summary>
    public Dictionary<StubCall, double> Delays { get; } = [];

    public StubCall? Fails { get; set; }

    public PeerId Peer { get; set; } = PeerOf(number);

    public int Leader { get; set; } = 9;

    public bool LeadsOthers { get; set; }

    public ImmutableArray<ulong> Clusters { get; set; } = [History];

    public int[] Names { get; set; } = [];

    public string[] AbsentServices { get; set; } = [];

    public Release Release { get; set; } = Release.Current;

    /// <summary>The explanation that it gives in its answers to join, reach and steer calls.</summary>
    public string Note { get; set; } = "";

    public bool Reaches { get; set; }

    public ulong SteeredIndex { get; set; }

    public SortedDictionary<GroupId, GroupStatus> Replicas { get; } = [];

    public GroupPlace[] Places { get; set; } = [];

    public Func<GroupRequest, Outcome> Serve { get; set; } = static _ => Outcome.Committed(default, default);

    /// <summary>The parameters of the last join, reach, relay or steer call.</summary>
    public object[] Asked { get; private set; } = [];

    public int Connections => _connections.Count(static one => !one.Closed.IsCompleted);

    public void Kill()
    {
        IsDown = true;
        _connections.ToList().ForEach(static one => one.Dispose());
    }

    public FrameTransport Accept()
    {
        network.Calls.Add((StubCall.Dial, number, Now));
        if (IsDown)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        var (there, back) = (new Pipe(), new Pipe());
        var own = Transports.FromPipe(new FreezingPipe(there.Reader, back.Writer, () => IsFrozen), "caller");
        _connections.Add(RpcConnection.Start(own, RpcOptions.Default with { Bootstrap = Capability.Serve(this) }));
        return Transports.FromPipe(new FreezingPipe(back.Reader, there.Writer, static () => false), "stub");
    }

    public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
        interfaceId switch
        {
            Wire.Terminal.TypeId => Wire.Terminal.IServer.DispatchAsync(this, methodId, call),
            Wire.Guide.TypeId => Wire.Guide.IServer.DispatchAsync(this, methodId, call),
            _ => Wire.Consensus.IServer.DispatchAsync(this, methodId, call),
        };

    public async ValueTask LoginAsync(CallContext<Wire.Terminal.LoginParams.Reader, Wire.Terminal.LoginResults.Builder> call)
    {
        await BeginAsync(StubCall.Login, call.Cancellation);
        var local = call.Results.InitSession().InitLocal();
        var peer = Peer;
        local.SetPeer(peer.Bytes);
        Release.Write(local.InitRelease());
        TextList.Write(local.InitAbsent(AbsentServices.Length), AbsentServices);
        using var guide = Wire.Guide.Client.Serve(this);
        using var consensus = Wire.Consensus.Client.Serve(this);
        call.Results.SetGuide(guide);
        call.Results.InitPeering().SetConsensus(consensus);
        Look().Write(call.Results.InitDirections());
    }

    public async ValueTask DirectionsAsync(CallContext<Wire.Guide.DirectionsParams.Reader, Wire.Guide.DirectionsResults.Builder> call)
    {
        await BeginAsync(StubCall.Directions, call.Cancellation);
        Look().Write(call.Results.InitDirections());
    }

    public async ValueTask JoinAsync(CallContext<Wire.Consensus.JoinParams.Reader, Wire.Consensus.JoinResults.Builder> call)
    {
        Asked =
        [
            PeerId.TryFromBytes(call.Params.Peer.Utf8, out var peer) ? peer : default,
            new NodeId(call.Params.Node),
            call.Params.Votes,
            call.Params.History,
            Address(call.Params.Addrs[0].Span),
        ];
        await BeginAsync(StubCall.Join, call.Cancellation);
        call.Results.Leader = Id(Leader).Value;
        call.Results.SetNote(Note);
    }

    public async ValueTask ReachAsync(CallContext<Wire.Consensus.ReachParams.Reader, Wire.Consensus.ReachResults.Builder> call)
    {
        Asked = [Address(call.Params.Addrs[0].Span)];
        await BeginAsync(StubCall.Reach, call.Cancellation);
        call.Results.Reached = Reaches;
        call.Results.SetNote(Note);
    }

    public async ValueTask StatusAsync(CallContext<Wire.Consensus.StatusParams.Reader, Wire.Consensus.StatusResults.Builder> call)
    {
        await BeginAsync(StubCall.Status, call.Cancellation);
        var list = call.Results.InitGroups(Replicas.Count);
        GroupStatusCodec.Write(_ => list, network.Loop, [.. Replicas.Values], Release);
        for (var i = 0; i < Replicas.Count; i++)
        {
            var entry = list[i];
            entry.History = Clusters[0];
        }
    }

    public async ValueTask RelayAsync(CallContext<Wire.Consensus.RelayParams.Reader, Wire.Consensus.RelayResults.Builder> call)
    {
        var request = new GroupRequest(new(call.Params.Group), (RequestKind)call.Params.Kind, call.Params.Bytes.Memory);
        Asked = [call.Params.Milliseconds];
        await BeginAsync(StubCall.Relay, call.Cancellation);
        OutcomeCodec.Write(call.Results.InitOutcome(), Serve(request));
    }

    public async ValueTask SteerAsync(CallContext<Wire.Consensus.SteerParams.Reader, Wire.Consensus.SteerResults.Builder> call)
    {
        Asked =
        [
            new GroupId(call.Params.Group),
            .. new[] { call.Params.Members, call.Params.Spares }.Select(static list =>
                string.Join(' ', Enumerable.Range(0, list.Count).Select(i => NumberOf(MemberInfo.Decode(list[i].Span)!.Node)))
            ),
        ];
        await BeginAsync(StubCall.Steer, call.Cancellation);
        call.Results.Index = SteeredIndex;
        call.Results.SetNote(Note);
    }

    public async ValueTask PlacesAsync(CallContext<Wire.Consensus.PlacesParams.Reader, Wire.Consensus.PlacesResults.Builder> call)
    {
        await BeginAsync(StubCall.Places, call.Cancellation);
        var list = call.Results.InitPlaces(Places.Length);
        for (var i = 0; i < Places.Length; i++)
        {
            list.SetData(i, Places[i].Encode());
        }
    }

    public async ValueTask MarkLevelAsync(
        CallContext<Wire.Consensus.MarkLevelParams.Reader, Wire.Consensus.MarkLevelResults.Builder> call
    ) => await BeginAsync(StubCall.MarkLevel, call.Cancellation);

    private static Multiaddr Address(ReadOnlySpan<byte> bytes) =>
        Multiaddr.TryFromBytes(bytes, out var address) ? address : throw new RpcException("no address");

    private NodeDirections Look() =>
        new(Id(Leader), Leader == number, LeadsOthers, Clusters, [.. Names.Select(static one => (AddressOf(one), PeerOf(one)))]);

    private Task BeginAsync(StubCall call, CancellationToken stop)
    {
        network.Calls.Add((call, number, Now));
        return Fails == call ? throw new RpcException("the stub fails") : Task.Delay(Seconds(Delays.GetValueOrDefault(call)), stop);
    }
}
