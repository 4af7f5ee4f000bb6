using Wetware.Client;
using Wetware.Host.Admission;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>Shows and changes the members of the consensus, for operators.</summary>
internal sealed class MemberAdminService(MemberAdminServer server, PolicyHandler policies) : IService
{
    public string Name => ServiceNames.MemberAdmin;

    public IServiceSession Open(SessionOpening session)
    {
        var members = session.Rights.Serve<MemberAdmin.Client>(new MemberScope(server, policies, session.Rights));
        return new Lent(wire => wire.SetMembers(members), members);
    }

    public ValueTask DisposeAsync() => default;
}
