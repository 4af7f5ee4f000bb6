using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Raft.Log.Files;

namespace Wetware.Bench.Brokers;

/// <summary>
/// One thread that receives a batch, passes it to its followers, and writes it durably into a ring file. Once a follower has it too, it
/// answers with its number of batches. It prints its port, and ends with its connection.
/// </summary>
internal static class FloorServer
{
    public const string Name = "floor-server";

    private const int RingBytes = 64 << 20;
    private const int BlockBytes = 4096;

    public static Command Command()
    {
        var folder = new Argument<string>("folder");
        var bytes = new Argument<int>("bytes");
        var followers = new Argument<int[]>("port") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(Name, "One of the three processes of the floor.") { folder, bytes, followers };
        command.Hidden = true;
        command.SetAction(parsed =>
            Serve(parsed.GetValue(folder)!, parsed.GetValue(bytes), Array.ConvertAll(parsed.GetValue(followers)!, Connect))
        );
        return command;
    }

    /// <summary>A socket that is never used asynchronously blocks in the kernel, so no other thread takes part.</summary>
    public static NetworkStream Connect(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, port);
        return new(socket, ownsSocket: true);
    }

    private static void Serve(string folder, int bytes, NetworkStream[] followers)
    {
        using var ring = Log.SyncBench.MakeRaw(new DiskFileSystem(folder), "ring", RingBytes);
        using var upstream = Accept();
        var blocks = AllocateBlocks(bytes);
        var acked = new long[followers.Length];
        var ready = new List<Socket>();
        var count = new byte[sizeof(long)];
        for (var stored = 1L; upstream.ReadAtLeast(blocks[..bytes], bytes, throwOnEndOfStream: false) == bytes; stored++)
        {
            foreach (var follower in followers)
            {
                follower.Write(blocks[..bytes]);
            }

            ring.WriteDurably(blocks, stored % (RingBytes / blocks.Length) * blocks.Length);
            while (followers.Length > 0 && acked.Max() < stored)
            {
                ReadAcks();
            }

            BitConverter.TryWriteBytes(count, stored);
            upstream.Write(count);
        }

        void ReadAcks()
        {
            ready.Clear();
            ready.AddRange(followers[0].Socket, followers[1].Socket);
            Socket.Select(ready, null, null, Timeout.Infinite);
            foreach (var socket in ready)
            {
                var i = socket == followers[0].Socket ? 0 : 1;
                followers[i].ReadExactly(count);
                acked[i] = BitConverter.ToInt64(count);
            }
        }
    }

    private static NetworkStream Accept()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Console.WriteLine(((IPEndPoint)listener.LocalEndpoint).Port);
        var socket = listener.Server.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead)
            ? listener.AcceptSocket()
            : throw new TimeoutException("nobody has connected to the floor");
        socket.NoDelay = true;
        return new(socket, ownsSocket: true);
    }

    /// <summary>Direct I/O needs whole blocks at an aligned address.</summary>
    private static Span<byte> AllocateBlocks(int bytes)
    {
        var memory = GC.AllocateArray<byte>(bytes + (2 * BlockBytes), pinned: true);
        var start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (BlockBytes - 1));
        return memory.AsSpan(start, (bytes + BlockBytes - 1) / BlockBytes * BlockBytes);
    }
}
