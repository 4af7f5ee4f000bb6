using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Bench.Rpc.GrpcRival.Generated;
using Wetware.Bench.StateMachines;

namespace Wetware.Bench.Rpc.GrpcRival;

/// <summary>Grpc.Net.Client with one channel, and Grpc.AspNetCore without logging. With TLS, only the server has a certificate.</summary>
internal sealed class GrpcCaller(GrpcChannel channel) : ICaller
{
    private readonly Calls.CallsClient _client = new(channel);

    public static string Name =>
        $"gRPC {typeof(GrpcChannel).Assembly.GetCustomAttributes(false).OfType<System.Reflection.AssemblyInformationalVersionAttribute>().Single().InformationalVersion.Split('+')[0]}";

    /// <summary>Prints its port, and serves until its standard input ends.</summary>
    public static async Task ServeAsync(string? certificateFolder)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddGrpc();
        builder
            .WebHost.UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
                {
                    listen.Protocols = HttpProtocols.Http2;
                    if (certificateFolder is not null)
                    {
                        listen.UseHttps(SharedCertificate.Read(certificateFolder));
                    }
                }));
        await using var app = builder.Build();
        app.MapGrpcService<Server>();
        await app.StartAsync();
        Console.WriteLine(new Uri(app.Urls.Single()).Port);
        await Task.Factory.StartNew(Console.In.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public static ICaller Connect(int port, string? certificateFolder)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        if (certificateFolder is not null)
        {
            using var expected = SharedCertificate.Read(certificateFolder);
            var hash = expected.GetCertHashString();
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == hash;
        }

        var address = $"{(certificateFolder is null ? "http" : "https")}://127.0.0.1:{port}";
        return new GrpcCaller(GrpcChannel.ForAddress(address, new() { HttpHandler = handler, DisposeHttpClient = true }));
    }

    public async ValueTask EchoAsync(byte[] data) =>
        ICaller.Expect((await _client.EchoAsync(new() { Bytes = UnsafeByteOperations.UnsafeWrap(data) })).Bytes.Span.SequenceEqual(data));

    public async ValueTask StreamAsync(byte[] piece, int count)
    {
        using var call = _client.Write();
        var data = new Data { Bytes = UnsafeByteOperations.UnsafeWrap(piece) };

        // Lets gRPC send several pieces together, as Wetware does.
        call.RequestStream.WriteOptions = new(WriteFlags.BufferHint);
        for (var i = 0; i < count; i++)
        {
            await call.RequestStream.WriteAsync(data);
        }

        await call.RequestStream.CompleteAsync();
        ICaller.Expect((await call).Value == (ulong)count * (ulong)piece.Length);
    }

    public async ValueTask ChainAsync()
    {
        var one = await _client.NextAsync(new());
        var two = await _client.NextAsync(one);
        ICaller.Expect((await _client.PingAsync(two)).Value == 2);
    }

    public ValueTask DisposeAsync()
    {
        channel.Dispose();
        return default;
    }

    private sealed class Server : Calls.CallsBase
    {
        public override Task<Data> Echo(Data request, ServerCallContext context) => Task.FromResult(request);

        public override Task<Number> Next(Number request, ServerCallContext context) =>
            Task.FromResult(new Number { Value = request.Value + 1 });

        public override Task<Number> Ping(Number request, ServerCallContext context) => Task.FromResult(request);

        public override async Task<Number> Write(IAsyncStreamReader<Data> requestStream, ServerCallContext context)
        {
            var bytes = 0UL;
            while (await requestStream.MoveNext(context.CancellationToken))
            {
                bytes += (ulong)requestStream.Current.Bytes.Length;
            }

            return new() { Value = bytes };
        }
    }
}
