namespace Wetware.Rpc;

/// <summary>Code around a call, for logs, checks or limits. An exception fails the call.</summary>
/// <param name="call">The call. Its parameters are valid until <paramref name="next"/> is called.</param>
/// <param name="next">
/// Passes the call on, and completes when the call has ended. Call it at most once, and await it. Later calls to the object do not overtake
/// this one.
/// </param>
public delegate ValueTask CallInterceptor(CallContext call, Func<ValueTask> next);
