using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Exception = System.Exception;
using Message = Wetware.Rpc.Vat.Generated.Message;

namespace Wetware.Fuzz.Hostile;

/// <summary>Floods of each message type of rpc.capnp, and calls of each method of a session, with and without a login.</summary>
internal static class RpcAttacks
{
    private const uint FirstQuestion = 100;
    private const int BatchCount = 500;

    private static readonly Ways.Way s_login = new(null);

    private static readonly Dictionary<string, Action<Message.Builder, uint>> s_floods = new()
    {
        ["bootstrap"] = static (message, i) => message.InitBootstrap().QuestionId = i,
        ["call"] = static (message, i) => Messages.FillCall(message, i, 0, Terminal.TypeId, 0),
        ["return"] = static (message, i) => message.InitReturn().AnswerId = i,
        ["finish"] = static (message, i) => message.InitFinish().QuestionId = i % 2 == 0 ? i : 0,
        ["release"] = static (message, i) =>
        {
            var release = message.InitRelease();
            release.Id = i;
            release.ReferenceCount = i;
        },
        ["resolve"] = static (message, i) => message.InitResolve().PromiseId = i,
        ["disembargo"] = static (message, i) =>
        {
            var disembargo = message.InitDisembargo();
            disembargo.InitTarget().InitPromisedAnswer().QuestionId = 0;
            var context = disembargo.Context;
            context.SenderLoopback = i;
        },
        ["provide"] = static (message, i) => message.InitProvide().QuestionId = i,
        ["accept"] = static (message, i) => message.InitAccept().QuestionId = i,
        ["unimplemented"] = static (message, i) => message.InitUnimplemented().InitBootstrap().QuestionId = i,
        ["abort"] = static (message, i) => message.InitAbort().SetReason("nothing"),
    };

    public static IEnumerable<Attack> All =>
        [
            .. s_floods.Select(flood => new Attack("rpc." + flood.Key, (address, random, end) =>
                FloodAsync(
                    address,
                    random.Chance(0.7) ? new Ways.Way(null) : null,
                    random.Chance(0.7),
                    (_, message, i) => flood.Value(message, i),
                    end
                )
            )),
            .. typeof(Terminal)
                .Assembly.GetCustomAttributes(typeof(RpcInterfaceAttribute), inherit: false)
                .Cast<RpcInterfaceAttribute>()
                .SelectMany(Methods),
            new Attack("rpc.wait", static (address, _, end) => FloodAsync(address, s_login, reads: true, FillFollow, end)),
            new Attack("rpc.cancels", static (address, _, end) => FloodAsync(address, s_login, reads: true, FillCancel, end)),
            new Attack("rpc.permitted", static (address, _, end) => FloodAsync(address, s_login, reads: true, FillPermitted, end)),
            new Attack("rpc.half-frames", HalfFramesAsync),
            new Attack("rpc.chains", static (address, _, end) => FloodAsync(address, s_login, reads: true, FillChain, end)),
            new Attack("rpc.recursion", static (address, _, end) => FloodAsync(address, s_login, reads: true, FillRecursion, end)),
            new Attack("rpc.promises", static (address, _, end) => FloodAsync(address, way: null, reads: true, FillPromises, end)),
        ];

    private static IEnumerable<Attack> Methods(RpcInterfaceAttribute known)
    {
        if (Ways.To(known.Name) is not { } way)
        {
            yield break;
        }

        for (var i = 0; i < known.Methods.Count; i++)
        {
            var method = (ushort)i;
            yield return new Attack($"{known.Name}.{known.Methods[i]}", (address, random, end) =>
                FloodAsync(
                    address,
                    way,
                    random.Chance(0.7),
                    (peer, message, id) =>
                        Messages.FillAnything(peer.FillCall(message, id, way.Question, way.Path, known.Id, method), ref random),
                    end
                )
            );
        }
    }

    /// <summary>Sends messages as fast as the node takes them, and connects again when it closes the connection.</summary>
    /// <param name="address">The node.</param>
    /// <param name="way">The calls that lead from the login to the attacked object; null for no login.</param>
    /// <param name="reads">Whether the attacker reads the answers.</param>
    /// <param name="fill">Fills in a message, given a running number that it can use as the question id.</param>
    /// <param name="end">Ends the attack.</param>
    private static async Task FloodAsync(
        string address,
        Ways.Way? way,
        bool reads,
        Action<RawPeer, Message.Builder, uint> fill,
        CancellationToken end
    )
    {
        while (!end.IsCancellationRequested)
        {
            try
            {
                using var peer = await RawPeer.ConnectAsync(address, end).ConfigureAwait(false);
                if (way is not null)
                {
                    await peer.LogInAsync(way.AsPeer, end).ConfigureAwait(false);
                    await peer.GoAsync(way, end).ConfigureAwait(false);
                }

                var dropping = reads ? peer.DropAllAsync(end) : Task.CompletedTask;
                for (var i = FirstQuestion; true; i += BatchCount)
                {
                    await peer.SendAsync(i, BatchCount, (message, id) => fill(peer, message, id), end).ConfigureAwait(false);
                }
            }
            catch (Exception failure) when (RawPeer.IsLost(failure))
            {
                // The node has defended itself.
            }
        }
    }

    /// <summary>Calls that wait until the routing table changes, each with a capability.</summary>
    private static void FillFollow(RawPeer _, Message.Builder message, uint id)
    {
        const ushort Follow = 3;
        var parameters = Messages.FillCall(message, id, RawPeer.LoginQuestion, View.TypeId, Follow, 0, 1);
        var content = parameters.Content.InitStruct(new Wetware.Capnp.StructSize(1, 3));
        for (var i = 0; i < 3; i++)
        {
            content.GetPointer(i).SetCapabilityIndex(0);
        }

        var follower = parameters.InitCapTable(1)[0];
        follower.SenderHosted = id;
    }

    /// <summary>Calls that wait, each canceled at once.</summary>
    private static void FillCancel(RawPeer peer, Message.Builder message, uint id)
    {
        if (id % 2 == 0)
        {
            FillFollow(peer, message, id);
        }
        else
        {
            message.InitFinish().QuestionId = id - 1;
        }
    }

    /// <summary>Calls that succeed, each followed by its Finish message, so that no limit on open calls applies.</summary>
    private static void FillPermitted(RawPeer _, Message.Builder message, uint id)
    {
        const ushort Status = 2;
        if (id % 2 == 0)
        {
            Messages.FillCall(message, id, RawPeer.LoginQuestion, MemberAdmin.TypeId, Status, 0, 4);
        }
        else
        {
            message.InitFinish().QuestionId = id - 1;
        }
    }

    /// <summary>Each call goes to the future result of the one before it.</summary>
    private static void FillChain(RawPeer _, Message.Builder message, uint id)
    {
        const ushort Reverse = 2;
        if (id == FirstQuestion)
        {
            Messages.FillCall(message, id, RawPeer.LoginQuestion, View.TypeId, Reverse, 0, 1);
        }
        else
        {
            Messages.FillCall(message, id, id - 1, View.TypeId, Reverse, 0);
        }
    }

    /// <summary>
    /// Like <see cref="FillChain"/>, but the first call waits until it is canceled. Then the end of each call ends the next one.
    /// </summary>
    private static void FillRecursion(RawPeer peer, Message.Builder message, uint id)
    {
        const uint Depth = 10_000;
        var place = (id - FirstQuestion) % Depth;
        if (place == 0)
        {
            FillFollow(peer, message, id);
        }
        else if (place < Depth - 1)
        {
            Messages.FillCall(message, id, id - 1, View.TypeId, 2, 0);
        }
        else
        {
            message.InitFinish().QuestionId = id - place;
        }
    }

    /// <summary>Logs in with a promise as the signer, and resolves each promise to a new one.</summary>
    private static void FillPromises(RawPeer _, Message.Builder message, uint id)
    {
        if (id == FirstQuestion)
        {
            message.InitBootstrap().QuestionId = 0;
        }
        else if (id == FirstQuestion + 1)
        {
            var parameters = Messages.FillCall(message, id, 0, Terminal.TypeId, 0);
            parameters.Content.InitStruct(new Wetware.Capnp.StructSize(1, 1)).GetPointer(0).SetCapabilityIndex(0);
            var signer = parameters.InitCapTable(1)[0];
            signer.SenderPromise = id;
        }
        else
        {
            var resolve = message.InitResolve();
            resolve.PromiseId = id - 1;
            var next = resolve.InitCap();
            next.SenderPromise = id;
        }
    }

    /// <summary>Connections that announce the largest message, and send a part of it.</summary>
    private static async Task HalfFramesAsync(string address, Prng random, CancellationToken end)
    {
        const int Connections = 100;
        var header = new byte[8];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), (Wetware.Rpc.Limits.FrameBytesMax / 8) - 1);
        await Task.WhenAll(Enumerable.Range(0, Connections).Select(i => HoldAsync(random.Between(8, 1 << 20)))).ConfigureAwait(false);

        async Task HoldAsync(int bytes)
        {
            while (!end.IsCancellationRequested)
            {
                try
                {
                    using var peer = await RawPeer.ConnectAsync(address, end).ConfigureAwait(false);
                    await peer.LogInAsync(asPeer: false, end).ConfigureAwait(false);
                    await peer.SendBytesAsync(header, end).ConfigureAwait(false);
                    await peer.SendBytesAsync(new byte[bytes], end).ConfigureAwait(false);
                    await peer.DropAllAsync(end).ConfigureAwait(false);
                }
                catch (Exception failure) when (RawPeer.IsLost(failure))
                {
                    // The node has defended itself.
                }
            }
        }
    }
}
