using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Contracts;

/// <summary>What a node declares is checked there and then.</summary>
public sealed class ProcessDeclarationsTests
{
    [ProcessContract("cart.v1")]
    internal interface ICart
    {
        ValueTask AddAsync(string item, int count = 1);
    }

#pragma warning disable PAX011 // It is what the run-time check is shown by.
    [ProcessContract("cart.v1")]
    internal interface IImpostor
#pragma warning restore PAX011
    {
        ValueTask OtherAsync();
    }

    [ProcessContract]
    internal interface IBad
    {
#pragma warning disable PAX008 // It is what the run-time check is shown by.
        ValueTask AddAsync(List<Action> items);
#pragma warning restore PAX008
    }

    [Fact]
    public void Class_IsFoundByTypeAndName_WithItsMethods()
    {
        ProcessDeclarations declarations = Declare(typeof(Cart), typeof(Cart));
        ProcessDeclaration cart = Assert.Single(declarations.All, static d => d.Type != typeof(Supervisor));
        Assert.Same(cart, declarations.Find("cart"));
        ContractMethod method = Assert.Single(cart.Methods).Value;
        Assert.Same(method, declarations.FindMethod(method.Id));
        Assert.Equal("cart.v1.AddAsync", method.ToString());
        Assert.Equal(typeof(ICart), Assert.Single(cart.Contracts).Contract);
        Assert.True(cart.Info.ExitOnFault);
        Assert.Null(declarations.Find("other"));
        Assert.Null(declarations.FindMethod(1));
    }

    [Fact]
    public void StartArguments_ComeBack_AndMayBeAdded()
    {
        ProcessDeclarations declarations = Declare(typeof(Cart));
        ProcessSpec spec = ProcessSpec.For<Cart>("a", 3);
        Assert.Equal(["a", 3L, null], spec.Arguments);
        ProcessSpec copy = PayloadThrough(declarations, spec);
        Assert.Equal(typeof(Cart), copy.Type);
        Assert.Equal(spec.Arguments, copy.Arguments);

        // As an older node wrote it, that knows the first argument only.
        ProtoWriter old = new();
        new PayloadWriter(old, declarations.Serializer).Write(1, "a");
        Assert.Equal(
            ["a", 5L, null],
            declarations.Find("cart")!.Info.ReadArguments(new PayloadReader(old.Written, declarations.Serializer))
        );
        Assert.Contains("'name' is missing", Error(() => declarations.ReadSpec("cart", [])), StringComparison.Ordinal);
    }

    [Fact]
    public void StartArguments_ThatDoNotFit_AreRefusedWhereTheyAreGiven()
    {
        Assert.Contains("'name' is missing", Error(static () => ProcessSpec.For<Cart>()), StringComparison.Ordinal);
        Assert.Contains(
            "takes 3 start arguments, but 4 were given",
            Error(static () => ProcessSpec.For<Cart>("a", 1, null, 1)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "'count' is of type System.String, but must be System.Int64",
            Error(static () => ProcessSpec.For<Cart>("a", "b")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "'count' is null",
            Error(static () => ProcessSpec.For<Cart>("a", null)),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(typeof(BadContract), "IBad.AddAsync parameter 'items' → ")]
    [InlineData(typeof(BadStart), "BadStart start argument 'make' → ")]
    [InlineData(typeof(TwoConstructors), "2 public constructors")]
    [InlineData(typeof(NoPublicConstructor), "no public constructor")]
    [InlineData(typeof(Both), "receives no messages")]
    [InlineData(typeof(ICart), "use a class that")]
    [InlineData(typeof(List<>), "use a class that")]
    public void Class_ThatCannotWork_IsRefused(Type type, string message) =>
        Assert.Contains(message, Error(() => Declare(type)), StringComparison.Ordinal);

    [Fact]
    public void Names_ThatCollide_AreRefused()
    {
        Assert.Contains(
            "have the same wire name, cart.v1",
            Error(static () => Declare(typeof(Cart), typeof(Impostor))),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "have the same wire name, cart:",
            Error(static () => Declare(typeof(Cart), typeof(OtherCart))),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Spec_OfAClassNotDeclared_IsRefused() =>
        Assert.Contains(
            "is not declared on this node",
            Error(static () => PayloadThrough(Declare(), ProcessSpec.For<Cart>("a"))),
            StringComparison.Ordinal
        );

    [Fact]
    public void Contract_ThatIsOnlyCalled_IsCheckedToo()
    {
        ProcessDeclarations declarations = Declare();
        Assert.Same(declarations.GetContract<ICart>(), declarations.GetContract<ICart>());
        Assert.Contains("'items'", Error(() => declarations.GetContract<IBad>()), StringComparison.Ordinal);
        Assert.Contains(
            "is not a contract",
            Error(() => declarations.GetContract<IDisposable>()),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void AddProcess_DeclaresForTheNodeOfItsName()
    {
        ServiceCollection services = new();
        services.AddProcess<Cart>().AddProcess<Both>(cluster: "other");
        using ServiceProvider provider = services.BuildServiceProvider();
        IOptionsMonitor<PaxtorOptions> options = provider.GetRequiredService<IOptionsMonitor<PaxtorOptions>>();
        // Supervisors are declared on every node.
        Assert.Equal([typeof(Supervisor), typeof(Cart)], options.CurrentValue.Processes.Classes.Keys);
        Assert.Equal([typeof(Supervisor), typeof(Both)], options.Get("other").Processes.Classes.Keys);
    }

    [Fact]
    public void Contract_StandsForItsOneClass_OrTheOneThatIsNamed()
    {
        Assert.Equal("cart", Declare(typeof(Cart)).FindByContract(typeof(ICart)).Class);
        string none = Error(static () => Declare().FindByContract(typeof(ICart)));
        Assert.Contains("declares no actor class that implements", none, StringComparison.Ordinal);
        Assert.Contains("services.AddProcessClient<ICart>(", none, StringComparison.Ordinal);
        Assert.Contains(
            "is not a contract",
            Error(static () => Declare(typeof(Cart)).FindByContract(typeof(Cart))),
            StringComparison.Ordinal
        );

        ProcessOptions two = new ProcessOptions().Add<Cart>().Add<SecondCart>();
        string several = Error(() => new ProcessDeclarations(two).FindByContract(typeof(ICart)));
        Assert.Contains(
            "Specify which of them handles calls by key: services.AddProcessClient<ICart>(\"cart\")",
            several,
            StringComparison.Ordinal
        );
        Assert.Equal(
            "cart-2",
            new ProcessDeclarations(two.AddClient<ICart>("cart-2")).FindByContract(typeof(ICart)).Class
        );
    }

    [Fact]
    public void NameOptions_AreCheckedWhereTheyAreSaid()
    {
        Assert.Throws<ArgumentOutOfRangeException>(static () =>
            new ProcessOptions().Add<Cart>(static o => o.StartTimeout = TimeSpan.Zero)
        );
        Assert.Throws<ArgumentOutOfRangeException>(static () =>
            new ProcessOptions().Add<Cart>(static o => o.Restart = (NameRestart)7)
        );
        ProcessOptions twice = new ProcessOptions()
            .Add<Cart>(static o => o.Restart = NameRestart.Permanent)
            .Add<Cart>();
        Assert.Equal(NameRestart.Permanent, new ProcessDeclarations(twice).Find("cart")!.Names.Restart);
    }

    private static ProcessDeclarations Declare(params Type[] types)
    {
        ProcessOptions options = new();
        foreach (Type type in types)
            options.Add(type);
        return new ProcessDeclarations(options);
    }

    private static string Error(Func<object> code) =>
        Assert
            .Throws<ContractException>(() =>
            {
                code();
            })
            .Message;

    private static ProcessSpec PayloadThrough(ProcessDeclarations declarations, ProcessSpec spec)
    {
        ProtoWriter bytes = new();
        new PayloadWriter(bytes, declarations.Serializer).Write(1, spec);
        PayloadReader reader = new(bytes.Written, declarations.Serializer);
        Assert.True(reader.Next(out _));
        return reader.Read<ProcessSpec>();
    }

    [Process("cart", ExitOnFault = true)]
    internal class Cart(
        [StartArgument] string name,
        IServiceProvider services,
        [StartArgument] long count = 5,
        [StartArgument] DayOfWeek? day = null
    ) : ICart
    {
        public ValueTask AddAsync(string item, int count1) =>
            throw new InvalidOperationException($"{name} {services} {count} {day}");
    }

    [Process("cart")]
    internal sealed class OtherCart;

    [Process("cart-2")]
    internal sealed class SecondCart : ICart
    {
        public ValueTask AddAsync(string item, int count) => default;
    }

    internal sealed class Impostor : IImpostor
    {
        public ValueTask OtherAsync() => default;
    }

    internal sealed class BadContract : IBad
    {
        public ValueTask AddAsync(List<Action> items) => default;
    }

#pragma warning disable PAX022, PAX023, PAX024 // These are what the run-time checks are shown by.
    internal sealed class BadStart([StartArgument] Func<int> make)
    {
        public int Value => make();
    }

    internal sealed class TwoConstructors : ICart
    {
        public TwoConstructors() { }

        public TwoConstructors(int x) => Assert.Equal(0, x);

        public ValueTask AddAsync(string item, int count) => default;
    }

    internal sealed class NoPublicConstructor
    {
        private NoPublicConstructor() { }

        public static NoPublicConstructor Make() => new();
    }

    internal sealed class Both : ICart, IProcessBody
    {
        public ValueTask AddAsync(string item, int count) => default;

        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
#pragma warning restore PAX022, PAX023, PAX024
}
