using System.CommandLine;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Raft.Log.Files;

namespace Wetware.Bench.Brokers;

/// <summary>
/// One of the three servers of a floor, a minimal replicated write that serves as a baseline. Its one thread receives a batch, passes it to
/// its followers, and writes it durably into a ring file. It answers with the number of batches that it has stored; the leader first waits
/// until one follower has stored the batch too. In the secure floor, it verifies the checksum of each message before the write. It prints
/// its address at the start, and exits when its incoming connection ends.
/// </summary>
internal static class FloorServer
{
    public const string Name = "floor-server";

    private const int RingBytes = 64 << 20;
    private const int BlockBytes = 4096;

    public static Command Command()
    {
        var folder = new Argument<string>("folder");
        var messages = new Argument<int>("messages");
        var bytes = new Argument<int>("bytes");
        var secure = new Argument<bool>("secure");
        var followers = new Argument<string[]>("address") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(Name, "One of the three processes of a floor.") { folder, messages, bytes, secure, followers };
        command.Hidden = true;
        command.SetAction(parsed =>
            Serve(
                parsed.GetValue(folder)!,
                parsed.GetValue(messages),
                parsed.GetValue(bytes),
                parsed.GetValue(secure),
                Array.ConvertAll(parsed.GetValue(followers)!, FloorLink.Connect)
            )
        );
        return command;
    }

    private static void Serve(string folder, int messages, int messageBytes, bool isSecure, FloorLink[] followers)
    {
        using var ring = Log.SyncBench.MakeRaw(new DiskFileSystem(folder), "ring", RingBytes);
        using var upstream = FloorLink.Accept(isSecure);
        var bytes = messages * (isSecure ? FloorClient.RecordBytes(messageBytes) : messageBytes);
        var blocks = AllocateBlocks(bytes);
        var acked = 0L;
        var ready = new List<Socket>();
        for (var stored = 1L; upstream.TryReceive(blocks[..bytes]); stored++)
        {
            foreach (var follower in followers)
            {
                follower.Send(blocks[..bytes]);
            }

            if (isSecure)
            {
                FloorClient.Verify(blocks[..bytes], messageBytes);
            }

            ring.WriteDurably(blocks, stored % (RingBytes / blocks.Length) * blocks.Length);
            while (followers.Length > 0 && acked < stored)
            {
                ReadAcks();
            }

            upstream.SendCount(stored);
        }

        void ReadAcks()
        {
            ready.Clear();
            ready.AddRange(followers[0].Socket, followers[1].Socket);
            Socket.Select(ready, null, null, Timeout.Infinite);
            foreach (var socket in ready)
            {
                acked = Math.Max(acked, followers[socket == followers[0].Socket ? 0 : 1].ReceiveCount());
            }
        }
    }

    /// <summary>Direct I/O needs whole blocks at an aligned address.</summary>
    private static Span<byte> AllocateBlocks(int bytes)
    {
        var memory = GC.AllocateArray<byte>(bytes + (2 * BlockBytes), pinned: true);
        var start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (BlockBytes - 1));
        return memory.AsSpan(start, (bytes + BlockBytes - 1) / BlockBytes * BlockBytes);
    }
}
