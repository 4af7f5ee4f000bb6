using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Service;
using Wetware.Bench.Start;
using Wetware.Bench.StateMachines;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Rpc.GrpcRival;

/// <summary><c>bench grpc</c>: the same calls on Wetware's RPC and on gRPC for .NET. Each server is a process, and this one is the client.</summary>
internal static class GrpcBench
{
    private const int StreamPieces = 2_000;

    private static readonly byte[] s_message = RandomNumberGenerator.GetBytes(64);
    private static readonly byte[] s_piece = RandomNumberGenerator.GetBytes(1 << 10);
    private static readonly CallLoad[] s_loads =
    [
        new("echo of 64 B, one caller", Callers: 1, static caller => caller.EchoAsync(s_message)),
        new("echo of 64 B, 64 callers", Callers: 64, static caller => caller.EchoAsync(s_message)),
        new("pieces of 1 KiB in streams of 2,000", Callers: 1, static caller => caller.StreamAsync(s_piece, StreamPieces))
        {
            Items = StreamPieces,
        },
        new("three dependent calls over a link of 1 ms", Callers: 1, static caller => caller.ChainAsync()) { IsDelayed = true },
    ];

    public static Command Command()
    {
        var command = new Command("grpc", "RPC beside gRPC for .NET, with and without TLS: calls, a stream, and a chain of calls.")
        {
            Server(),
        };
        var schedule = new ScheduleOptions(command);
        return command.WithReport((parsed, stop) => RunAsync(schedule.Read(parsed), stop));
    }

    private static Command Server()
    {
        var (system, folder) = (new Argument<string>("system"), new Option<string?>("--tls"));
        var command = new Command("server") { system, folder };
        command.Hidden = true;
        command.SetAction(parsed =>
            parsed.GetValue(system) == "grpc"
                ? GrpcCaller.ServeAsync(parsed.GetValue(folder))
                : OwnCaller.ServeAsync(parsed.GetValue(folder) is not null)
        );
        return command;
    }

    private static async Task RunAsync(Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        var certificates = Directory.CreateDirectory(folder.Take()).FullName;
        SharedCertificate.Write(certificates);
        using var link = Cloud.IsAvailable ? await Cloud.StartAsync(folder.Take(), disks: null, stop) : null;
        using var servers = new Servers();
        await using var owner = new Resources();
        var systems = new List<(string Name, string Transport, Child Server, ICaller Caller)>();
        foreach (var tls in (string?[])[null, certificates])
        {
            var transport = tls is null ? "" : ", TLS";
            var (own, ownPort) = await StartAsync(servers, "ww", tls, stop);
            systems.Add(("Wetware", transport, own, owner.Add(await OwnCaller.ConnectAsync(ownPort, tls is not null, stop))));
            var (grpc, grpcPort) = await StartAsync(servers, "grpc", tls, stop);
            systems.Add((GrpcCaller.Name, transport, grpc, owner.Add(GrpcCaller.Connect(grpcPort, tls))));
        }

        var comparison = new Comparison(schedule with { TimeMin = TimeSpan.FromSeconds(3) });
        foreach (var load in s_loads.Where(load => !load.IsDelayed || link is not null))
        {
            await comparison.MeasureAsync([
                .. from system in systems
                select new Comparison.Cell(load.Name + system.Transport, system.Name, time =>
                    load.IsDelayed
                        ? link!.RunAsync(() => MeasureAsync(load, system.Server, system.Caller, time, stop))
                        : MeasureAsync(load, system.Server, system.Caller, time, stop)
                ),
            ]);
        }

        Console.WriteLine(
            "Each system has one connection over loopback, and its default options. With TLS, Wetware checks both ends, and gRPC only the server. "
                + (
                    link is null
                        ? "The chain was not measured: its link needs root on Linux, a C compiler, IPv6 and /dev/net/tun."
                        : "The link's round trip takes at least 1 ms."
                )
        );
        comparison.Print();
    }

    private static async Task<(Child Server, int Port)> StartAsync(Servers servers, string system, string? tls, CancellationToken stop)
    {
        // Server GC is the default of ASP.NET Core.
        var environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["DOTNET_gcServer"] = system == "grpc" ? "1" : "0" };
        var server = servers.Start(
            Child.Self[0],
            [.. Child.Self[1..], "grpc", "server", system, .. tls is null ? [] : (string[])["--tls", tls]],
            environment
        );
        return (server, int.Parse(await server.LineAsync(stop), CultureInfo.InvariantCulture));
    }

    private static async Task<Round> MeasureAsync(CallLoad load, Child server, ICaller caller, TimeSpan time, CancellationToken stop)
    {
        var meter = new CostMeter([server], []);
        var round = await ClosedLoop.RunAsync(Enumerable.Repeat(() => load.Call(caller), load.Callers), time, stop);

        return meter.Charge(round with { Operations = round.Operations * load.Items }, []) with
        {
            WrittenBytes = null,
        };
    }

    private sealed record CallLoad(string Name, int Callers, Func<ICaller, ValueTask> Call)
    {
        /// <summary>The operations that one call counts for.</summary>
        public int Items { get; init; } = 1;

        public bool IsDelayed { get; init; }
    }
}
