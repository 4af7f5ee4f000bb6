using Wetware.Capnp;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Channels;

/// <summary>The capability with all permissions on a channel.</summary>
internal sealed class ChanServer(LiveChannel channel) : ChannelServer(channel), Chan.IServer<PointerReader, PointerBuilder>;
