using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

/// <summary>An open cluster with the queue "q" and the machine "length". Two of its nodes serve the API, one below a prefix.</summary>
public sealed class ApiCluster : IAsyncLifetime
{
    internal static MachineRegistration Machine { get; } = new("length", static () => new Length());

    internal TestCluster Nodes { get; private set; } = null!;

    internal ApiApp A { get; private set; } = null!;

    internal ApiApp B { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Nodes = await TestCluster.StartAsync(3, (options, _) => options with { Machines = [Machine] });
        A = await ApiApp.StartAsync(
            services => services.AddSingleton(Nodes.Nodes[0]),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        B = await ApiApp.StartAsync(
            services => services.AddSingleton(Nodes.Nodes[1]),
            static app => app.MapGroup("/ww").MapWetware(new() { AllowAnonymous = true }),
            "/ww/v1"
        );
        await A.ExpectAsync(200, "PUT /queues/q");
    }

    public async ValueTask DisposeAsync()
    {
        await A.DisposeAsync();
        await B.DisposeAsync();
        await Nodes.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Adds up the lengths of its commands.</summary>
    private sealed class Length : IReplicatedMachine
    {
        private int _total;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            if (command.IsEmpty)
            {
                context.Reject("it is empty");
            }

            _total += command.Length;
            Query([], reply);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(Encoding.UTF8.GetBytes($"{_total}"));

        public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_total));

        public void Load(Stream input, int version) => _total = new BinaryReader(input).ReadInt32();
    }
}
