using Wetware.Host.Replication;

namespace Wetware.Host.Control.Founding;

/// <summary>This node as a member that can found a cluster.</summary>
internal interface IFoundingMember : ILocalMember
{
    GroupFounding Founding { get; }
}
