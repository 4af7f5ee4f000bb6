using Wetware.Client.Hosting;

namespace Wetware.Client;

/// <summary>
/// Handles the values of a declared queue. A message is acked when the handler returns, and retried when it throws. This interface adds
/// nothing to its base; with it, an application needs only this namespace.
/// </summary>
public interface IMessageHandler<T> : IQueueHandler<T>;
