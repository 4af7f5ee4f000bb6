using System.Buffers;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore;
using Wetware.Client;
using Wetware.Fuzz.Rollouts;
using Wetware.Protocol;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>The application of each host: a node with the HTTP API, a machine, a consumer and a singleton.</summary>
internal static class WebCopy
{
    public const string Jobs = "jobs";
    public const string Results = "results";

    private const int Port = 8823;

    public static Uri UrlOf(SimulatedHost host, string route) => new($"http://{host.Address}:{Port}/v1/{route}");

    public static IHost Build(SimulatedCluster cluster, SimulatedHost host, Setup setup, int version)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static server => server.Listen(IPAddress.Any, Port));
        builder.Logging.AddProvider(host.Logs).SetMinimumLevel(LogLevel.Trace).AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddRoutingCore().AddSingleton(setup);
        var wetware = builder.AddWetware(options =>
            cluster.Configure(options) with
            {
                Release = Release.Current with { LevelMax = setup.Level, Commit = "" },
                Insecure = !setup.HasTls,
                LeaveOnStop = setup.LeavesOnStop,
                ReplaceDeadAfter = setup.ReplaceDeadAfter,
                SnapshotEntries = setup.SnapshotEntries,
                SnapshotBytesPerSecond = 1 << 20,
                PoisonsBuffers = true,
                HasSmallChunks = setup.HasBulk,
            }
        );
        wetware.AddMachine<Tally>(Tally.Name, machine => machine with { Version = version });
        wetware
            .AddQueue(Jobs, serializer: new Bytes())
            .AddHandler<JobHandler>(new() { Concurrency = 2, Visibility = TimeSpan.FromSeconds(3) });
        wetware.AddSingletonService<Numberer>(Numberer.Name, new() { TimeToLive = TimeSpan.FromSeconds(3) });
        builder.Services.AddHostedService<ReadinessAudit>();
        var app = builder.Build();
        app.MapWetware(new() { AllowAnonymous = true });
        return app;
    }

    private sealed class Bytes : IPayloadSerializer<byte[]>
    {
        public void Serialize(byte[] value, IBufferWriter<byte> output) => output.Write(value);

        public byte[] Deserialize(ReadOnlySpan<byte> payload) => payload.ToArray();
    }

    /// <summary>Moves a job to the results, in one transaction.</summary>
    private sealed class JobHandler(WetwareSession session) : IMessageHandler<byte[]>
    {
        public async ValueTask HandleAsync(QueueMessage<byte[]> message, CancellationToken cancellationToken)
        {
            var results = await session.Queues.FindAsync(Results, cancellationToken);
            await Task.Delay(Random.Shared.Next(100), cancellationToken);
            await session.Queues.Transaction().Ack(message.Message.Lease).Publish(results, message.Value).CommitAsync(cancellationToken);
        }
    }
}
