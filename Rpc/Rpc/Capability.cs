using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core.Threading;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// A counted reference to an object that answers calls. The object is in this process, in another one, or not known yet (a promise). A
/// reference is the permission to call. Dispose it once; disposing it again has no effect. Safe for concurrent use. Calls that one thread
/// makes through one reference arrive in order.
/// </summary>
public sealed class Capability : ICapability
{
    // The shared capability that Read returns for every null pointer in a message. Disposing it has no effect.
    private static readonly Capability s_null = new(BrokenHook.Null());

    private readonly long _madeAt = CallSource.Now;
    private ClientHook? _hook;

    internal Capability(ClientHook hook) => _hook = hook;

    /// <summary>Releases a reference that was not disposed, and reports it to <see cref="LeakDetector"/>.</summary>
    ~Capability() => Guard.Unowned.Run(static lost => lost.ReportLeak(), this);

    /// <summary>Whether this is the null capability, which represents a null pointer in a message.</summary>
    public bool IsNull => Hook.Innermost() is BrokenHook { IsNull: true };

    /// <summary>Whether the target is known; false for a promise.</summary>
    public bool IsSettled => !Hook.Innermost().IsUnsettled;

    /// <summary>The error with which every call fails; null if there is none.</summary>
    public RpcException? Error => Hook.Innermost().Error;

    /// <summary>The stack trace of the code that must dispose the reference; null unless <see cref="LeakDetector"/> records it.</summary>
    internal System.Diagnostics.StackTrace? Origin { get; set; } = LeakDetector.Origin();

    internal ClientHook Hook => Volatile.Read(ref _hook) ?? throw new ObjectDisposedException(nameof(Capability));

    /// <summary>Creates a reference to a local object.</summary>
    /// <param name="server">The object. It is disposed with the last reference, if it is disposable.</param>
    public static Capability Serve(ICapabilityServer server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return new Capability(new LocalHook(server));
    }

    /// <summary>Creates a reference on which every call fails.</summary>
    public static Capability Broken(RpcException error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return new Capability(new BrokenHook(error));
    }

    /// <summary>Creates a null capability: every call fails, and in a message it is a null pointer.</summary>
    public static Capability Null() => new(BrokenHook.Null());

    /// <summary>Creates a reference to the result of <paramref name="promise"/>. Calls wait for the result and keep their order.</summary>
    /// <param name="promise">A task that completes with the capability. The new reference takes ownership of it.</param>
    public static Capability FromTask(Task<Capability> promise)
    {
        ArgumentNullException.ThrowIfNull(promise);
        var source = new CapabilityPromise();
        var capability = source.Capability.AddRef();
        _ = SettleAsync(source, promise);
        return capability;
    }

    /// <summary>Creates another reference to the same object, which must be disposed separately.</summary>
    public Capability AddRef() => new(ShareHook());

    ICapability ICapability.AddReference() => AddRef();

    /// <summary>Reads a capability pointer of a message. Generated readers call this.</summary>
    /// <returns>The capability, borrowed from the message. The null capability if the pointer is null.</returns>
    public static Capability Read(PointerReader pointer) => pointer.GetCapability() as Capability ?? s_null;

    /// <summary>Sets a capability pointer of a message. Generated builders call this.</summary>
    /// <param name="pointer">The pointer to write to.</param>
    /// <param name="capability">The capability. The message adds a reference.</param>
    public static void Write(PointerBuilder pointer, Capability? capability)
    {
        if (capability is null || capability.IsNull)
        {
            pointer.Clear();
        }
        else
        {
            pointer.SetCapability(capability.AddRef());
        }
    }

    /// <summary>Whether both refer to the same object, as far as is known now.</summary>
    public bool IsSame(Capability other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return ReferenceEquals(Hook.Innermost(), other.Hook.Innermost());
    }

    /// <summary>
    /// Returns the local object behind this reference. Returns false if the reference is unresolved, or if its target is remote or of
    /// another type.
    /// </summary>
    public bool TryGetServer<TServer>([NotNullWhen(true)] out TServer? server)
        where TServer : class
    {
        server = (Hook.Innermost() as LocalHook)?.Server as TServer;
        return server is not null;
    }

    /// <summary>Completes when the target is known. It also completes for a broken promise; see <see cref="Error"/>.</summary>
    public Task WhenSettledAsync() => SettleWaiter.For(Hook);

    /// <summary>
    /// Completes when every streaming call made through this reference so far has been answered. Without it, a sender only knows that its
    /// calls were sent, not that they arrived.
    /// </summary>
    /// <exception cref="RpcException">A call of the stream failed.</exception>
    /// <exception cref="ObjectDisposedException">The last reference was disposed first.</exception>
    public Task WhenStreamIdleAsync() => Hook.WhenStreamIdleAsync(CancellationToken.None);

    /// <summary>Starts a request. Generated clients call this.</summary>
    /// <param name="interfaceId">The interface that declares the method.</param>
    /// <param name="methodId">The method's ordinal.</param>
    public Request NewRequest(ulong interfaceId, ushort methodId)
    {
        var request = Request.Start(Hook, _madeAt, interfaceId, methodId);
        GC.KeepAlive(this);
        return request;
    }

    /// <summary>Releases the reference.</summary>
    public void Dispose()
    {
        if (!ReferenceEquals(this, s_null) && Interlocked.Exchange(ref _hook, null) is { } hook)
        {
            GC.SuppressFinalize(this);
            hook.Release();
        }
    }

    /// <summary>
    /// Returns the hook, which is the internal target of this reference, and increments the hook's reference count. Keeps this object alive
    /// meanwhile, so that its finalizer cannot release the hook's last reference.
    /// </summary>
    internal ClientHook ShareHook()
    {
        var hook = Hook.AddReference();
        GC.KeepAlive(this);
        return hook;
    }

    /// <summary>
    /// Lets a stream go on after a failed call, for a protocol that tolerates lost messages. Otherwise one passing error, such as a full
    /// send queue, fails all later calls for as long as the connection lives.
    /// </summary>
    internal void ResumeStream() => Volatile.Read(ref _hook)?.ResumeStream();

    private static async Task SettleAsync(CapabilityPromise source, Task<Capability> promise)
    {
        using (source)
        {
            try
            {
                using var settled = await promise.ConfigureAwait(false);
                source.Resolve(settled);
            }
            catch (Exception error)
            {
                source.Reject(RpcException.From(error));
            }
        }
    }

    private void ReportLeak()
    {
        // Do not report a broken capability, or one whose connection has ended: neither holds any resources.
        if (_hook?.Innermost() is not (null or BrokenHook or RemoteHook { Link.HasEnded: true }))
        {
            LeakDetector.Lost(this, Origin);
        }
    }
}
