using Wetware.Capnp;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client.Net;

/// <summary>
/// A session (the set of capabilities that a login grants), stored so that it outlives the RPC message in which it arrived. Owns its
/// references. It does not know the capabilities by name, so a new one needs no change here. Safe for concurrent reads.
/// </summary>
internal sealed class HeldSession : IDisposable
{
    /// <summary>
    /// The largest size of a session without its capabilities, in bytes. These bytes hold the node's names and the list of further
    /// services. A larger session is rejected.
    /// </summary>
    private const long BytesMax = 64 << 10;

    private readonly MessageBuilder _message;

    private HeldSession(MessageBuilder message) => _message = message;

    /// <summary>The granted capabilities. Borrowed; valid as long as this object.</summary>
    public Session.Reader Wire => new(_message.AsReader().GetStruct());

    /// <summary>Copies a session from a message.</summary>
    /// <exception cref="RpcException">The session is too large.</exception>
    public static HeldSession From(Session.Reader wire) => Make(message => message.Root.Set(wire.Raw));

    /// <summary>Copies a session from a message, without its executor (the capability that runs programs).</summary>
    /// <exception cref="RpcException">The session is too large.</exception>
    public static HeldSession WithoutExecutor(Session.Reader wire)
    {
        var held = From(wire);
        held._message.GetRoot<Session.Builder>().SetExecutor(default);
        return held;
    }

    /// <summary>Makes a session.</summary>
    /// <param name="write">Writes the capabilities.</param>
    public static HeldSession Make(Action<Session.Builder> write) => Make(message => write(message.InitRoot<Session.Builder>()));

    /// <summary>Copies the session to a message.</summary>
    public void WriteTo(Session.Builder wire) => wire.Raw.CopyFrom(Wire.Raw);

    public void Dispose() => _message.Dispose();

    private static HeldSession Make(Action<MessageBuilder> write)
    {
        var message = new MessageBuilder(firstSegmentWords: 1);
        try
        {
            message.EnterBudget(new BuildBudget(BytesMax));
            write(message);
            return new HeldSession(message);
        }
        catch (BuildBudgetException)
        {
            message.Dispose();
            throw new RpcException($"a session has at most {BytesMax} bytes");
        }
        catch
        {
            message.Dispose();
            throw;
        }
    }
}
