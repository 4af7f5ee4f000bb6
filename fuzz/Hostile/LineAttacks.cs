using System.Net.Sockets;

namespace Wetware.Fuzz.Hostile;

/// <summary>Attacks on sockets, without a login: silence, slowness, garbage, and more connections than a node can hold.</summary>
internal static class LineAttacks
{
    private const int SilentConnections = 1_200;
    private const int SlowConnections = 100;
    private const int Handshakers = 16;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public static IEnumerable<Attack> All =>
        [
            new("line.silence", static (address, _, end) =>
                ManyAsync(SilentConnections, address, static (_, _) => Task.CompletedTask, end)
            ),
            new("line.slow", static (address, _, end) => ManyAsync(
                    SlowConnections,
                    address,
                    static async (socket, end) =>
                    {
                        // The beginning of a TLS record, one byte at a time.
                        for (var i = 0; true; i++)
                        {
                            await socket.SendAsync(new byte[] { i == 0 ? (byte)22 : (byte)3 }, end).ConfigureAwait(false);
                            await Task.Delay(s_pause, end).ConfigureAwait(false);
                        }
                    },
                    end
                )),
            new("line.handshakes", static (address, _, end) =>
                Task.WhenAll(Enumerable.Range(0, Handshakers).Select(_ => ShakeHandsAsync(address, end)))
            ),
            new("line.garbage", static (address, random, end) => ManyAsync(
                    SlowConnections,
                    address,
                    async (socket, end) =>
                    {
                        var bytes = new byte[(int)random.Below(10_000) + 1];
                        random.Fill(bytes);
                        await socket.SendAsync(bytes, end).ConfigureAwait(false);
                    },
                    end
                )),
        ];

    /// <summary>Completes handshakes with new keys, and leaves without a login.</summary>
    private static async Task ShakeHandsAsync(string address, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            try
            {
                (await RawPeer.ConnectAsync(address, end).ConfigureAwait(false)).Dispose();
            }
            catch (Exception failure) when (RawPeer.IsLost(failure))
            {
                // The node accepts no connections at the moment.
            }
        }
    }

    /// <summary>Keeps a number of connections open, and replaces each that the node closes.</summary>
    private static Task ManyAsync(int count, string address, Func<Socket, CancellationToken, Task> use, CancellationToken end) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(_ => KeepAsync(address, use, end)));

    private static async Task KeepAsync(string address, Func<Socket, CancellationToken, Task> use, CancellationToken end)
    {
        var buffer = new byte[1024];
        while (!end.IsCancellationRequested)
        {
            try
            {
                using var socket = await RawPeer.DialAsync(address, end).ConfigureAwait(false);
                await use(socket, end).ConfigureAwait(false);
                while (await socket.ReceiveAsync(buffer, end).ConfigureAwait(false) > 0)
                {
                    // Discard what the node sends, such as a TLS alert.
                }

                await Task.Delay(s_pause, end).ConfigureAwait(false);
            }
            catch (Exception failure) when (RawPeer.IsLost(failure))
            {
                // The node closed the connection, or accepts none now.
            }
        }
    }
}
