using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Wetware.Bench.Measurements;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Wetware.Tooling;

namespace Wetware.Bench.Rpc;

/// <summary>
/// A server and a client of bench.capnp as separate processes, for comparisons with other implementations of the same schema. Any client
/// works with any server.
/// </summary>
internal static class Driver
{
    public const string DefaultPrefix = "default:";

    private const string PipePrefix = "pipe:";
    private const int RoundsDefault = 3;

    public static Command Command()
    {
        var address = new Argument<string>("address")
        {
            Description =
                "HOST:PORT or unix:PATH; with pipe: before it, frames go through System.IO.Pipelines over asynchronous sockets. "
                + "With default: before all, it has the default options instead of RpcOptions.Inline.",
        };
        var load = new Argument<string[]>("load") { Description = Loads.Usage, Arity = ArgumentArity.OneOrMore };
        var rounds = new Argument<int>("rounds") { Description = "How often each load is run.", DefaultValueFactory = _ => RoundsDefault };
        var seconds = new CountOption("--seconds", (int)Schedule.Default.Time.TotalSeconds, "The length of a round.", min: 1);
        var command = new Command(
            "rpc",
            "Cap'n Proto RPC: a server and a client for comparisons with other implementations, and the cost of TLS."
        );
        Add("server", "Serves until it is killed.", parsed => ServeAsync(parsed.GetValue(address)!), address);
        Add(
            "client",
            "Runs a load against a server.",
            parsed => ClientAsync(parsed.GetValue(address)!, parsed.GetValue(load)!, Loads.WarmUpTime),
            address,
            load
        );
        Add(
                "compare",
                "Runs every load in turns with the C++ implementation, each process pinned to core 0.",
                parsed => Compare.WithCppAsync(ScheduleOf(parsed)),
                rounds
            )
            .Add(seconds);
        Add("orleans", "Runs pings in turns with Microsoft Orleans.", parsed => Compare.WithOrleansAsync(ScheduleOf(parsed)), rounds)
            .Add(seconds);
        Add("smoke", "Every load once, small, within this process; then alloc and tls.", _ => SmokeAsync());
        Add("alloc", "Bytes that a call and a piece of a stream allocate on either end.", _ => Allocations.RunAsync());
        Add(
            "admission",
            "What the access control of a node costs a call.",
            parsed => AdmissionBench.RunAsync(parsed.GetValue(rounds)),
            rounds
        );
        Add("crowd", "Pings through a relay, on the thread pool, and over up to 5,000 connections.", _ => CrowdBench.RunAsync());
        Add("tls", "Compares TLS with plain text.", _ => TlsBench.RunAsync(isSmoke: false));
        return command;

        Schedule ScheduleOf(ParseResult parsed) =>
            new(Loads.WarmUpTime, parsed.GetValue(rounds), TimeSpan.FromSeconds(parsed.GetValue(seconds)));

        Command Add(string name, string description, Func<ParseResult, Task<int>> run, params Argument[] arguments)
        {
            var part = new Command(name, description);
            Array.ForEach(arguments, part.Add);
            part.SetAction(parsed => Run(() => run(parsed)));
            command.Add(part);
            return part;
        }
    }

    /// <summary>Parses a server's address: <c>IP:PORT</c> or <c>unix:PATH</c>.</summary>
    public static EndPoint Parse(string address)
    {
        if (address.StartsWith("unix:", StringComparison.Ordinal))
        {
            return new UnixDomainSocketEndPoint(address["unix:".Length..]);
        }

        return IPEndPoint.TryParse(address, out var endPoint)
            ? endPoint
            : throw new FormatException($"'{address}' is not an address; try 127.0.0.1:5555");
    }

    private static async Task<FrameTransport> ConnectAsync(string address)
    {
        if (!address.StartsWith(PipePrefix, StringComparison.Ordinal))
        {
            return await Transports.ConnectAsync(Parse(address));
        }

        var endPoint = Parse(address[PipePrefix.Length..]);
        var isUnix = endPoint is UnixDomainSocketEndPoint;
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, isUnix ? ProtocolType.Unspecified : ProtocolType.Tcp);
        await socket.ConnectAsync(endPoint);
        return ToPipe(socket);
    }

    private static (RpcOptions Options, string Address) SplitOptions(string address) =>
        address.StartsWith(DefaultPrefix, StringComparison.Ordinal)
            ? (RpcOptions.Default, address[DefaultPrefix.Length..])
            : (RpcOptions.Inline, address);

    private static FrameTransport ToPipe(Socket socket)
    {
        if (socket.ProtocolType == ProtocolType.Tcp)
        {
            socket.NoDelay = true;
        }

        return Transports.FromStream(new NetworkStream(socket, ownsSocket: true), socket.RemoteEndPoint?.ToString() ?? "");
    }

    private static int Run(Func<Task<int>> run)
    {
        try
        {
            return run().GetAwaiter().GetResult();
        }
        catch (Exception failure) when (failure is SocketException or FormatException or RpcException)
        {
            Console.Error.WriteLine($"bench rpc: {failure.Message}");
            return 1;
        }
    }

    private static async Task<int> ServeAsync(string address)
    {
        (var options, address) = SplitOptions(address);
        var isPipe = address.StartsWith(PipePrefix, StringComparison.Ordinal);
        using var listener = RpcListener.Listen(Parse(isPipe ? address[PipePrefix.Length..] : address));
        using var bench = Capability.Serve(new BenchServer());
        Console.WriteLine("ready");
        while (isPipe)
        {
            RpcConnection.Start(ToPipe(await listener.AcceptAsync()), options with { Bootstrap = bench });
        }

        await listener.ServeAsync(options with { Bootstrap = bench });
        return 0;
    }

    private static async Task<int> ClientAsync(string address, string[] load, TimeSpan warmUp)
    {
        (var options, address) = SplitOptions(address);
        await using var connection = RpcConnection.Start(await ConnectAsync(address), options);
        using var bench = connection.Bootstrap<Generated.Bench.Client>();
        var report = await Loads.RunAsync(bench, load, warmUp);
        Console.WriteLine(report.ToString(CultureInfo.InvariantCulture));
        return 0;
    }

    // Runs every load once, with small sizes, against a server in this process over loopback. This checks the results, and that a call does
    // not allocate, but not the speed.
    private static async Task<int> SmokeAsync()
    {
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var server = Capability.Serve(new BenchServer());
        using var stop = new CancellationTokenSource();
        var serving = listener.ServeAsync(RpcOptions.Inline with { Bootstrap = server }, stop.Token);
        var address = listener.EndPoint.ToString()!;
        string[][] loads =
        [
            ["ping", "2000"],
            ["conc", "64", "5000"],
            ["chain", "500"],
            ["chainwait", "500"],
            ["echo", "1024", "500"],
            ["stream", "65536", "8000000"],
            ["put", "1024", "1000000", "16"],
        ];
        foreach (var load in loads)
        {
            Console.Write(string.Join(' ', load) + ": ");
            if (await ClientAsync(address, load, TimeSpan.Zero) != 0)
            {
                return 1;
            }
        }

        await stop.CancelAsync();
        await serving;
        return await Allocations.RunAsync() | await TlsBench.RunAsync(isSmoke: true);
    }
}
