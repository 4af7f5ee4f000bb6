using System.Globalization;
using System.Net;
using Wetware.Rpc.Transport;
using Wetware.Testing;

namespace Wetware.Rpc.Tests.Streams;

/// <summary>Compares behaviour with the C++ implementation. docs/internals/rpc.md lists the differences, which these tests pin.</summary>
[Collection(nameof(Listening))]
public sealed class CppStreamTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_program_has_the_same_outcomes_from_both_servers(bool streams)
    {
        using var cpp = await CppServer.StartAsync();
        var reports = 0;
        Property.Check(UploadProgram.Steps, steps => Task.Run(() => CompareAsync(steps)).GetAwaiter().GetResult(), cases: 150, steps: 40);
        Assert.True(reports > 0, "no program has lost a chunk");

        async Task CompareAsync(UploadProgram.Step[] steps)
        {
            await using var connection = await cpp.ConnectAsync();
            await using var pair = await Pair.SocketAsync(
                new StoreServer(),
                new IPEndPoint(IPAddress.Loopback, 0),
                serving: new() { RelaysDisconnects = true }
            );
            using Store.Client theirs = connection.Bootstrap<Store.Client>(),
                ours = pair.Client.Bootstrap<Store.Client>();
            var expected = await new UploadProgram(theirs, streams).RunAsync(steps);
            var actual = await new UploadProgram(ours, streams).RunAsync(steps);
            Assert.True(expected == actual, $"C++:\n{expected}\nWetware:\n{actual}");
            reports += expected.Contains(", append ", StringComparison.Ordinal) ? 1 : 0;
        }
    }

    /// <summary>The chunk in the middle or the last one fails, through a pipeline or not, and with pauses or not.</summary>
    [Fact]
    public async Task A_cpp_client_learns_of_a_failed_chunk_from_its_closing_call_and_from_its_repetition()
    {
        var program = await CppServer.BuildAsync();
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var store = Capability.Serve(new StoreServer());
        var accepting = listener.AcceptAsync();
        var running = Programs.RunAsync(program, ["client", listener.EndPoint.ToString()!]);
        await using var connection = RpcConnection.Start(Transports.FromSocket(await accepting), new() { Bootstrap = store });
        int[] failing = [3, 3, 3, 3, 9, 9, 9, 9];
        Assert.Equal(
            string.Concat(failing.Select(static n => $"remote exception: append {n} failed\nremote exception: append {n} failed\n")),
            await running
        );
    }

    [Fact]
    public async Task A_cpp_object_stays_broken_after_the_caller_has_seen_the_failure()
    {
        using var cpp = await CppServer.StartAsync();
        await using var connection = await cpp.ConnectAsync();
        using var store = connection.Bootstrap<Store.Client>();
        using var opened = store.Open(0, Act.Succeed, false, false);
        var upload = (await opened).Upload;
        await Assert.ThrowsAsync<RpcException>(async () =>
        {
            await upload.AppendAsync(1, Act.Fail, false);
            await upload.Capability.WhenStreamIdleAsync();
        });
        for (var n = 2u; n < 4; n++)
        {
            var error = await Assert.ThrowsAsync<RpcException>(() => upload.Finish(n, Act.Succeed, false).WhenDoneAsync());
            Assert.Equal("append 1 failed", error.Message);
        }
    }

    private sealed class CppServer(System.Diagnostics.Process process, int port) : IDisposable
    {
        public static Task<string> BuildAsync()
        {
            var folder = Path.Combine(Conformance.Root, "tests", "Rpc.Tests", "Streams");
            return CppPeer.BuildAsync(Path.Combine(folder, "store.c++"), Path.Combine(folder, "upload.capnp"));
        }

        public static async Task<CppServer> StartAsync()
        {
            var process = Programs.Start(await BuildAsync(), ["server", "127.0.0.1:0"]);
            var ready = (await process.StandardOutput.ReadLineAsync())!;
            return new CppServer(process, int.Parse(ready.Split(' ')[1], CultureInfo.InvariantCulture));
        }

        public async Task<RpcConnection> ConnectAsync() =>
            RpcConnection.Start(await Transports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port)));

        public void Dispose()
        {
            process.Kill();
            process.Dispose();
        }
    }
}
