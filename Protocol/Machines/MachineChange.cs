namespace Wetware.Protocol.Machines;

/// <summary>What an operator can do to an application's state machine. The numbers are those of <c>MachineService.change</c>.</summary>
internal enum MachineChange : byte
{
    Upgrade = 0,
    Rename = 1,
    Remove = 2,
    Accept = 3,
}
