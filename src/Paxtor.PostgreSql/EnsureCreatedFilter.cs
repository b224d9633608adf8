using System.Data.Common;
using System.Diagnostics;
using System.Reflection;
using Paxtor.Foundation;

namespace Paxtor.PostgreSql;

/// <summary>Hides Paxtor's tables from <c>EnsureCreated</c>, which does nothing if it finds any table.</summary>
/// <remarks>
/// Unlike an interceptor, a diagnostic listener needs no reference to EF Core, and reaches every context.
/// </remarks>
internal sealed class EnsureCreatedFilter : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string Executing = "Microsoft.EntityFrameworkCore.Database.Command.CommandExecuting";
    private const string Condition = " AND cls.relname NOT SIMILAR TO 'paxtor[_](head|kv|leases|changes|state|fences)'";

    private static bool isInstalled;
    private PropertyInfo? command;

    public static void Install()
    {
        if (!Interlocked.Exchange(ref isInstalled, true))
            Unloading.Own(DiagnosticListener.AllListeners.Subscribe(new EnsureCreatedFilter()));
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name != "Microsoft.EntityFrameworkCore")
            return;
        command = Type.GetType(
                "Microsoft.EntityFrameworkCore.Diagnostics.CommandEventData, Microsoft.EntityFrameworkCore.Relational"
            )
            ?.GetProperty("Command");
        Unloading.Own(value.Subscribe(this, static name => name == Executing));
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (
            value.Key == Executing
            && command?.DeclaringType!.IsInstanceOfType(value.Value) == true
            && command.GetValue(value.Value) is DbCommand { CommandText: { } text } query
            && text.StartsWith("SELECT CASE WHEN COUNT(*) = 0 THEN FALSE ELSE TRUE END", StringComparison.Ordinal)
            && text.Contains("FROM pg_class AS cls", StringComparison.Ordinal)
            && text.EndsWith(')')
        )
            query.CommandText += Condition;
    }

    public void OnCompleted() { }

    public void OnError(Exception error) { }
}
