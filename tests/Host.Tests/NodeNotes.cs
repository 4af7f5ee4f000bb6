namespace Wetware.Host.Tests;

/// <summary>The note in a node's status: the text that describes its health conditions.</summary>
internal static class NodeNotes
{
    extension(WetwareNode node)
    {
        public string Note => Health.ConditionText.Note(node.Consensus.Health.Read()) ?? "";
    }
}
